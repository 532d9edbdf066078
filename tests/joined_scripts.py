"""Every script that the package joins, as a page gets it, for the linter. Add a new page's or widget's script here."""

import gzip

from dslab.exams import pages as exams
from dslab.marks import report_pages
from dslab.publishing.front import pages as front
from dslab.publishing.notes import pages as notes
from dslab.publishing.slides import decks
from dslab.review import Review
from dslab.widgets import bundle, export

EXPORTED = {"chartwidget": "renderChart", "historywidget": "renderHistory", "streamwidget": "renderStream"}
WIDGETS = EXPORTED | {"proofwidget": "renderProof", "playground/notebook": "renderLine"}


def joined_scripts() -> dict[str, str]:
    """Return the scripts by name. Raises JoinError if one cannot be joined."""
    scripts = {
        "lab": gzip.decompress(bundle.common_program() + bundle.own_program(tuple(bundle.PARTS))).decode(),
        "lab-without-parts": bundle.source(bundle.modules_of(())),
        "lab-exported": export._script(bundle.modules_of(), "render"),
        "loader": bundle.loader(b""),
        "mount": gzip.decompress(bundle.mount_program()).decode(),
        "hand-in": bundle.source(bundle.with_imports(["handin"])),
        "marking": report_pages._marking_script(),
        "exam": exams._program(is_sat=False),
        "sitting": exams._program(is_sat=True),
        "quiz": exams._program(is_sat=True) + exams.quiz_script() + "attachListings(document.body);\n",
        "practice": exams.practice_script(),
        "review": str(Review._esm),
        "slides": decks._script(),
        "notes": notes._script(),
        "cluster": front._script("cluster", {}),
        "playground": front._script("playground", {}, front._lab_program()),
    }
    for entry, render in WIDGETS.items():
        scripts[render] = bundle.source(bundle.with_imports([entry]), f"render: {render}")
    for entry, render in EXPORTED.items():
        scripts[f"{render}-exported"] = export._script((entry,), render)
    return scripts
