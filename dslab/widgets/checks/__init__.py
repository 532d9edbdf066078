"""Shows the result of an exercise's check in a notebook."""
