"""The random search behind `find_failure`: a nemesis makes the runs, a judge says which of them fail."""
