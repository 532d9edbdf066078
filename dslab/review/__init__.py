"""*Review* asks a student again what they got wrong. `widgets/progress/mistakes.py` decides when."""

from dslab.review.widget import Review

__all__ = ["Review"]
