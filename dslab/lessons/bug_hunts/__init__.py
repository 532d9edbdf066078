"""The guide bug-hunts. Its protocols are in the notebook, and each module here has what surrounds one of them."""
