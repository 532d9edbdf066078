"""Prepares a recorded cluster for a lab: moments.py reads it, sentences.py tells it, and nodes.py shows it."""
