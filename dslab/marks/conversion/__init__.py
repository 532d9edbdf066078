"""Converts what earlier editions have stored, once.

reports.py        a folder of reports, before anything reads it
records.py        single records, as they are read
confirm_lines.py  the `confirm` lines and the adjustments of edition 2027.5, which need the marks to be worked out
"""
