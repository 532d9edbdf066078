"""The decks. Python says what a slide holds; the browser, which knows its fonts, divides one that is too full."""
