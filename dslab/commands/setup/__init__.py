"""Creates and repairs the course's `.venv`, with nothing but the standard library."""
