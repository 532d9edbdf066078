"""Finds Java and the jars of real systems, and fetches what is missing. Finding needs no other package."""
