"""The command `week`, which joins `build --instructor`, `grade` and `gradebook`."""
