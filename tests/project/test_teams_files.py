"""Teams' files are read as they come, and whatever they hold affects that team alone."""

import io
import json
import shutil
import sys
import zipfile
from pathlib import Path

import pytest

from dslab import new_project
from dslab.marks.results import unmarked
from dslab.marks.text import points_text
from dslab.project import bounds, cli, service_file
from dslab.project.examiner import Examiner
from dslab.project.files import ProjectError, find_teams, project_in
from dslab.project.start import SKELETON
from dslab.project.team import read_team
from dslab.services.confined import MachineError
from tests.marks.saved_rules import dslab as main
from tests.project.short_search import skip_search
from tests.project.teams import WORKED

FILES = {file.name: file.read_bytes() for file in SKELETON.iterdir() if file.is_file()}


def zipped(files, prefix=""):
    with zipfile.ZipFile(data := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, content in files.items():
            archive.writestr(prefix + name, content)
    return data.getvalue()


def write(folder, files):
    for name, content in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_bytes(content)
    return folder


PROJECT = zipped(FILES | {"__MACOSX/claims.toml": b"", "../up.py": b""}, "my-project/")


@pytest.mark.parametrize("is_packed", [False, True])
@pytest.mark.parametrize(("files", "names"), [
    ({"a.zip": zipped(FILES), "b.ZIP": zipped(FILES, "windows\\"), "notes.txt": b""}, ["a", "b"]),
    ({"a.zip": b"was unpacked", **{f"a/{name}": data for name, data in FILES.items()}}, ["a"]),
    ({"Team 1_5_assignsubmission_file/p.zip": PROJECT, "Team 1_5_assignsubmission_onlinetext/t.html": b""},
     ["Team 1_5_assignsubmission_file"]),
    ({"team1_71_900_p.zip": zipped({"inner.zip": PROJECT})}, ["team1_71_900_p"]),
    ({"export/submission_1/p.zip": PROJECT, "export/submission_2/p.zip": PROJECT}, ["submission_1", "submission_2"]),
    ({"1-9 - Anna Ek - Dec 9, 2025 1000 PM/p.zip": PROJECT, "index.html": b""},
     ["1-9 - Anna Ek - Dec 9, 2025 1000 PM"])])
def test_a_download_is_read_as_it_comes(tmp_path, files, names, is_packed):
    write(tmp_path, {"all.zip": zipped(files)} if is_packed else files)
    teams = find_teams(tmp_path / "all.zip" if is_packed else tmp_path)
    assert list(teams) == names
    assert all(read_team(project_in(one)).modules == read_team(SKELETON).modules for one in teams.values())


@pytest.mark.parametrize(("files", "said"), [
    ({"t.zip": b"broken"}, "not a zip file, or it is corrupt"),
    ({"t.rar": b""}, "other than a zip file, unpack it"),
    ({"t/1.zip": PROJECT, "t/2.zip": zipped(FILES | {"more.py": b""})}, "remove one"),
    ({f"t/{number}.zip": zipped({}) for number in range(5)}, "more than 4 zip files"),
    ({"t.zip": zipped(FILES | {"service.py": b" " * 1_000_000})}, "larger than 200 kB"),
    ({"t.zip": zipped(FILES | {"tests.toml": b"[t]\nseed = " + b"9" * 5000})}, "too many digits"),
    ({"t.zip": zipped(FILES | {"tests.toml": b"[t]\nschedule = []\nseed = 0x" + b"F" * 5000})}, "too many digits"),
    ({"t.zip": zipped(FILES | {"tests.toml": b"a." * 90_000 + b"a = 1"})}, "dots in line 1")])
def test_what_cannot_be_read_gets_one_sentence(tmp_path, files, said):
    (team,) = find_teams(write(tmp_path, files)).values()
    with pytest.raises(ProjectError, match=said):
        read_team(project_in(team))


@pytest.mark.parametrize("encoding", ["utf-8", "cp1252", "utf-16"])
def test_the_written_half_may_be_long_and_in_another_encoding(tmp_path, encoding):
    text = "The leader keeps its log on the disk.\n" * 6_000 + "Written by Jürgen Größe.\n"
    team = read_team(write(tmp_path, FILES | {"design.md": text.encode(encoding)}))
    assert team.design == text and len(team.notes) == (encoding != "utf-8")


def test_a_student_needs_no_chardet_for_a_written_half_in_utf_8(tmp_path, monkeypatch):
    monkeypatch.setitem(sys.modules, "chardet", None)
    assert read_team(write(tmp_path, FILES | {"design.md": "Größe".encode()})).design == "Größe"
    team = read_team(write(tmp_path, FILES | {"design.md": "Größe".encode("cp1252")}))
    assert team.design == "" and "save it as UTF-8" in team.notes[0]


def test_a_written_half_that_is_no_text_does_not_stop_the_judging(tmp_path):
    team = read_team(write(tmp_path, FILES | {"design.md": b"\xff\xfe\0"}))
    assert team.design == "" and "not a text file" in team.notes[0]


@pytest.mark.skipif(sys.platform != "linux", reason="a class is judged on Linux")
@pytest.mark.parametrize(("limit", "value", "said"), [("TEAM_SECONDS", 0, "0 s"), ("TEAM_MEMORY", -10**12, "MB")])
def test_a_team_has_only_so_much_time_and_memory(monkeypatch, limit, value, said):
    monkeypatch.setattr(bounds, limit, value)
    with pytest.raises(ProjectError, match=said), bounds.bounded():
        for _ in range(10**9):
            pass


@pytest.fixture(scope="module")
def skeleton():
    with Examiner(None, sandbox=False) as examiner:
        return examiner.measure(read_team(SKELETON))


@pytest.fixture
def judged(skeleton, monkeypatch, tmp_path):
    """The designs of the teams that were judged. Each gets the skeleton's runs, unless its design names a mishap."""
    def judge(_, team):
        designs.append(team.design[:7])
        if mishap := {"crash": KeyError, "cluster": MachineError}.get(team.design):
            raise mishap("on fire")
        return skeleton._replace(team=team)

    designs = []
    skip_search(monkeypatch)
    monkeypatch.setattr(Examiner, "with_warnings", lambda _, judged: judged)
    monkeypatch.setattr(Examiner, "measure", judge)
    monkeypatch.setattr("dslab.project.report.describe_conflict", lambda *_: "")  # the runs are of another service
    monkeypatch.setattr(cli, "_isolation", lambda: "full")
    monkeypatch.chdir(tmp_path)
    return designs


@pytest.mark.slow
def test_a_class_goes_on_past_any_team_and_judges_nobody_twice(judged, capsys):
    for name, design in {"a": b"![](" + b"A" * 210_000, "b": b"b", "c": b"crash", "d": b"cluster"}.items():
        write(Path("T", name), FILES | {"design.md": design})
    Path("T/b/tests.toml").write_text("[t]\nseed = " + "9" * 5000)
    command = ["project", "T", "--teams", "--seed", "s", "--out", "T/reports"]
    assert main(command) == 1 and judged == ["![](AAA", "crash", "cluster"]
    assert "b: not judged: tests.toml has a number" in capsys.readouterr().out
    assert Path("T/reports/by-hand.csv").read_text("utf-8").count("defence,") == 4
    shutil.rmtree("T/d")
    Path("T/c/design.md").write_text("mended")
    assert main(command) == 0 and judged[3:] == ["mended"]
    results = json.loads(Path("T/reports/results.json").read_text("utf-8"))["hand_ins"]
    assert [(one["name"], "problem" in one) for one in results] == [("a", False), ("b", True), ("c", False)]
    write(Path(), {"class.csv": b"name,P\nb,\n", "marks.csv": b"student,question,points\nb,protocol,7\n"})
    assert main(["gradebook", "T/reports", "class.csv", "--column", "P", "--out", "f.csv", "--marks", "marks.csv"]) == 0
    (unjudged,) = json.loads(Path("T/reports/export.json").read_text("utf-8"))["students"]
    assert unjudged["points"] is None and "unjudged" in unjudged["held"] and "protocol" not in unjudged["unmarked"]
    assert main([*command, "--seed", "another"]) == 0 and len(judged) == 6
    assert main([*command, "--out", "T/a"]) == 2 and list(find_teams(Path("T"))) == ["a", "b", "c"]


@pytest.mark.slow
@pytest.mark.parametrize("is_old_record", [False, True])
def test_gradebook_finds_saved_marks_even_if_an_old_export_did_not(judged, is_old_record):
    write(Path("T/a"), FILES)
    write(Path(), {"class.csv": b"name,P\na,\n"})
    assert main(["project", "T", "--teams", "--seed", "s", "--out", "R"]) == 0
    export = ["gradebook", "R", "class.csv", "--column", "P", "--out", "f.csv"]
    assert main(export) == 0 and Path("f.csv").read_text().endswith("a,\n")
    if is_old_record:
        record = Path("R/export.json")
        record.write_text(json.dumps(json.loads(record.read_text("utf-8")) | {"weekly": False}))
    (team,) = json.loads(Path("R/results.json").read_text("utf-8"))["hand_ins"]
    rows = [f"a,{check},1\n" for check in unmarked(team)]
    Path("R/by-hand-2.csv").write_text("student,question,points\n" + "".join(rows))
    assert main(export) == 0
    points = points_text(team["points"] + len(rows))
    assert Path("f.csv").read_text().endswith(f"a,{points}\n")


@pytest.mark.slow
def test_the_lecturer_is_warned_of_an_examples_service(judged, capsys):
    for service in ("poll", "numbers", "list"):
        new_project(Path("T", f"on-{service}"), service)
    for _ in range(2):  # the second time, from the journal
        assert main(["project", "T", "--teams", "--seed", "s", "--out", "R"]) == 0
        said = capsys.readouterr()
        assert "Decide before you publish: on-numbers, on-poll chose" in said.err
        assert said.out.count("is reserved for the worked examples") == 2 and len(judged) == 3


@pytest.mark.slow
def test_a_change_of_the_lecturers_service_judges_only_its_teams_again(judged, monkeypatch):
    monkeypatch.setattr(service_file, "_try", lambda service: None)
    file = shutil.copy(WORKED / "auction.py", "auction.py")
    for name in ("auction", "list"):
        new_project(Path("T", name), name, service_file=file)
        Path("T", name, "design.md").write_text(name)
    for more in ("", "", "# changed"):
        Path(file).write_text(Path(file).read_text() + more)
        assert main(["project", "T", "--teams", "--seed", "s", "--out", "R", "--service", file]) == 0
    assert judged == ["auction", "list", "auction"]


@pytest.mark.slow
def test_a_teams_own_report_stays(judged):
    new_project("mine", "tickets")
    Path("mine/tests.toml").unlink()
    for _ in range(2):
        assert main(["project", "mine"]) == 1
    assert [path.name for path in Path("mine").glob("*.html")] == ["report.html"]
    Path("mine/report.html").write_text("ours")
    assert main(["project", "mine"]) == 1
    assert Path("mine/report.html").read_text() == "ours" and Path("mine/dslab-report.html").exists()


@pytest.mark.slow
def test_a_zip_that_differs_from_the_unpacked_project_is_named(judged, capsys):
    for folder in ("a", "b/project", "c", "d"):
        write(Path("T", folder), FILES | {"report.html": b""})
    other = zipped(FILES | {"design.md": b"later"})
    write(Path("T"), {"a.zip": other, "b/b.zip": other, "c/c.zip": other, "d.zip": zipped(FILES, "d/"),
                      "d/data.zip": zipped({})})
    assert main(["project", "T", "--teams", "--seed", "s", "--out", "R"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line.split()[0] for line in lines if "a different version" in line] == ["a.zip", "b.zip", "c.zip"]


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux" or sys.version_info >= (3, 14), reason="needs Linux and an older Python")
@pytest.mark.parametrize(("code", "waits"), [
    ("t'{Server}'", True), ("import math; math.plus", False),
    ("def first(log: Log): ...", True), ("def first(log: 'Log' | None): ...", True),
    ("import heapq\nclass Server(Server):\n    def on_start(self): heapq.heapify_max([])", True)])
def test_a_project_that_needs_a_newer_python_waits_for_a_total(tmp_path, monkeypatch, capsys, code, waits):
    skip_search(monkeypatch)
    monkeypatch.chdir(tmp_path)
    write(Path("T/a"), FILES | {"service.py": FILES["service.py"] + code.encode()})
    assert main(["project", "T", "--teams", "--seed", "s", "--out", "R", "--allow-reduced"]) == 0
    assert ("needs Python 3.14" in capsys.readouterr().out) == waits
    assert ("Not graded yet" in Path("R/students/a.html").read_text("utf-8")) == waits
    for mark, points in (("question,points\na,protocol,7", ""), ("new total\na,80", "80")):
        write(Path(), {"class.csv": b"name,P\na,\n", "marks.csv": f"student,{mark}\n".encode()})
        main(["gradebook", "R", "class.csv", "--column", "P", "--out", "f.csv", "--marks", "marks.csv"])
        assert Path("f.csv").read_text().split()[1] == f"a,{points}"
