"""How large an input may be. Each limit is above what a real class brings, and applies before a file is parsed."""

MB = 1_000_000

HISTORY_BYTES = 100 * MB        # unpacked
SCHEDULE_BYTES = 20 * MB
RECORDING_BYTES = 20 * MB       # a trace for `show_recording`
RUN_MESSAGES = 1_000_000        # of `python -m dslab run`
RUN_MS = 10**10
TABLE_BYTES = 50 * MB           # a class list, marks, extensions or a gradebook; of a workbook, unpacked
CLASS_SIZE = 5_000
HAND_IN_BYTES = 100 * MB
SAVED_EXAM_BYTES = 10 * MB      # a notebook that the page of an exam loads
