"""Finds Java and the jars of real systems, and fetches what is missing. It loads without any other package."""
