"""A marker reads a team's figures and code, and plays its failing run, with the keyboard alone."""

import re

from playwright.sync_api import expect

from dslab.project.cli import main
from dslab.project.examiner import Examiner
from dslab.project.faults import PUBLISHED
from tests.browser.marking import Marker
from tests.browser.test_marking import MARKUP
from tests.project.test_dossier import needs_sandbox, repaired
from tests.project.test_teams_files import write


@needs_sandbox
def test_the_marker_sees_the_project_beside_its_text(page, tmp_path, monkeypatch, capsys):
    monkeypatch.setattr(Examiner, "_scenarios", lambda *_: PUBLISHED[:1])
    monkeypatch.setattr(Examiner, "begin_search", lambda *_: None)
    write(repaired(tmp_path / "teams/owls", f"# {MARKUP}"), {"design.pdf": b"", "notes.md": MARKUP.encode()})
    flags = ["--teams", "--seed", "1", "--allow-reduced", "--out", str(tmp_path / "out")]
    assert main([str(tmp_path / "teams"), *flags]) == 0
    assert "does not show design.pdf" in capsys.readouterr().out
    marker = Marker(page, tmp_path / "out/by-hand.html", "Ada")
    expect(page.locator("#text .warning")).to_contain_text("design.pdf")
    expect(page.locator("#figures")).to_contain_text(re.compile(r"p99 with faults\d+ ms \(\d+ ms\)"))
    expect(page.locator("#team-files")).to_contain_text(MARKUP)
    expect(page.locator("#desk")).not_to_contain_text("owls")
    expect(page.locator(".foreign")).to_have_count(0)
    marker.press("c Tab Tab Enter")
    expect(page.get_by_text('service = "numbers"')).to_be_visible()
    marker.press("Tab " * page.locator("#team-files summary").count() + "Enter")
    expect(page.frame_locator("#replays iframe").get_by_role("button", name="Play").first).to_be_visible()
    marker.press("Escape a Enter", progress="1 of 2", code="owls")
    expect(page.locator("#dossier")).to_be_hidden()  # the defence names the team, which would unmask its text
