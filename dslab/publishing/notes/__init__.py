"""The notes, as a book and as pages. Both are set from one manuscript."""
