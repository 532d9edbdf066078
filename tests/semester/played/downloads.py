"""The last downloads of one work, and which of their cells a final mark must agree with. It needs no history."""

from dataclasses import dataclass, field


@dataclass
class LastDownloads:
    """The cells by student, with None for an empty one. Canvas has only a gradebook."""

    gradebook: dict = field(default_factory=dict)
    worksheet: dict = field(default_factory=dict)
    locked: set = field(default_factory=set)  # the worksheet's rows whose grade cannot be changed
    is_worksheet_newer: bool = False

    def cells(self, student):
        """Return the cells that say what a student sees. A worksheet never hides the gradebook."""
        cells = [self.gradebook[student]] if student in self.gradebook else []
        is_outdated = not self.is_worksheet_newer and self.gradebook.get(student) is not None
        if student in self.worksheet and student not in self.locked and not is_outdated:
            cells.append(self.worksheet[student])
        return cells

    def is_unknown(self, student):
        """Tell whether a row is locked, and no later gradebook shows its cell."""
        return student in self.locked and (self.is_worksheet_newer or student not in self.gradebook)
