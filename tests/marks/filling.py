"""Fills a gradebook that is given as text, without reports or rules."""

from dslab.marks.gradebook_column import Book, fill
from dslab.marks.gradebook_rows import Rules, settle


def fill_gradebook(text, results, column):
    """Return the filled gradebook, and a sentence for each thing to look at."""
    book = Book(text, "the gradebook")
    excused = book.excused(book.place_to_fill(column))
    settled = settle(results, book.roster, Rules(), excused)
    fill(book, column, settled)
    return book.table.text, settled.notes
