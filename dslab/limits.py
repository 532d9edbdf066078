"""How large an input may be. Each limit is above what a real class brings, and applies before a file is parsed."""

MB = 1_000_000

HISTORY_BYTES = 100 * MB        # unpacked
SCHEDULE_BYTES = 20 * MB
TRACE_BYTES = 100 * MB
TABLE_BYTES = 50 * MB           # a class list, marks, extensions or a gradebook; of a workbook, unpacked
CLASS_SIZE = 5_000
HAND_IN_BYTES = 100 * MB
