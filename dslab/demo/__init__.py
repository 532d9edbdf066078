"""The command `demo`, and the sample class that it grades. notebooks/source/demo/ says what each student hands in."""
