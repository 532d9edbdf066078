"""What the heading of a column means, in several languages; and the lines that say how a table was read."""

from __future__ import annotations

import re
import unicodedata
from collections.abc import Iterable, Mapping, Sequence
from functools import lru_cache

from dslab.marks.text import some, visible

# Case, accents and signs do not count. A heading of several words is also understood if each of them is here.
WORDS = {
    "id": "id, identifier, student_id, student id, studentid, id number, idnumber, sid, sis user id, orgdefinedid, "
          "student number, student no, student nr, matriculation number, registration number, roll number, roll no, "
          "matrikelnummer, matrikelnr, matr nr, matrikel, id-nummer, identifiant, numéro étudiant, n° étudiant, "
          "numéro d'étudiant, numéro d'identification, identificador, número de id, matrícula, matricola, matricule, "
          "studentnummer, nr albumu, numer albumu, öğrenci no, opiskelijanumero, 学号, 學號, 学籍番号, 학번",
    "login": "sis login id, login id, login, username, user name, user, user id, userid, netid, account, benutzername, "
             "anmeldename, kennung, nom d'utilisateur, usuario, nombre de usuario, nome utente, gebruikersnaam, "
             "användarnamn, логин, 用户名",
    "mail": "email, e-mail, email address, e-mail address, mail, e-mail-adresse, mailadresse, courriel, "
            "adresse de courriel, adresse e-mail, correo, correo electrónico, dirección de correo, e-mailadres, "
            "e-post, e-postadress, e-posta, sähköposti, почта, электронная почта, 邮箱, 电子邮件, "
            "メールアドレス, 이메일",
    "name": "name, names, full name, student name, student, students, participant, participants, member, who, "
            "class list, vollständiger name, studierende, studierender, student/in, studenten, teilnehmer, "
            "teilnehmer/in, teilnehmende, nom, nom complet, étudiant, étudiante, étudiants, nombre, nombre completo, "
            "estudiante, estudiantes, alumno, alumnos, nome, nome completo, studente, studenti, aluno, alunos, naam, "
            "namn, navn, nimi, imię i nazwisko, ad soyad, öğrenci, фио, студент, студенты, 姓名, 学生, 氏名, "
            "名前, 이름, 성명, الاسم, نام",
    "first": "first name, firstname, first, given name, given names, forename, vorname, prénom, voornaam, förnamn, "
             "fornavn, etunimi, imię, jméno, ad, adı, имя, 名",
    "last": "last name, lastname, last, surname, family name, nachname, familienname, nom de famille, apellido, "
            "apellidos, apellido(s), cognome, sobrenome, apelido, achternaam, efternamn, etternavn, sukunimi, "
            "nazwisko, příjmení, soyad, soyadı, фамилия, 姓, نام خانوادگی",
    "group": "group, groups, team, gruppe, groupe, équipe, grupo, equipo, gruppo, groep, grupp, группа, 小组",
    "points": "points, point, pts, mark, marks, punkte, puntos, punti, pontos, punten, poäng, punkty, баллы",
    "grade": "grade, score, result, bewertung, ergebnis, nota, calificación, voto, cijfer, оценка, 分数, 成绩, 点数",
    "note": "note",  # a remark in English, a grade in German and French
    "add": "add, added, bonus, extra, additional, plus, extra credit, adjustment, bonuspunkte, zusatzpunkte, "
           "bonificación, бонус, 加分, 加点",
    "deduct": "deduction, deductions, deduct, deducted, penalty, penalties, late penalty, minus, subtract, off, malus, "
              "abzug, abzüge, punktabzug, pénalité, retrait, penalización, deducción, descuento, penalità, desconto, "
              "strafpunkte, minuspunkte, aftrek, avdrag, штраф, 扣分, 減点",
    "total": "total, gesamt, gesamtpunkte, gesamtpunktzahl, summe, totale, totaal, итого, 总分, 合計",
    "excused": "excused, exempt, entschuldigt, befreit, excusé, dispensé, exento, vrijgesteld",
    "remark": "remark, remarks, comment, comments, feedback, reason, why, explanation, kommentar, bemerkung, "
              "anmerkung, grund, begründung, commentaire, remarque, motif, raison, comentario, motivo, observaciones, "
              "commento, opmerking, reden, комментарий, причина, 备注, 原因, 備考, 理由",
    "question": "question, exercise, check, frage, exercice, pregunta, ejercicio, domanda, questão, vraag, "
                "вопрос, 题号",
    "version": "version",
    "assignment": "assignment, sheet, homework, lab, exam, activity, blatt, übungsblatt, devoir, tarea, задание, 作业",
    "due": "deadline, due, due date, date, frist, abgabe, abgabefrist, termin, datum, échéance, date limite, plazo, "
           "fecha, fecha límite, scadenza, prazo, срок, 截止日期, 締切",
    "until": "until, extension, extended, bis, verlängerung, verlängert, fristverlängerung, jusqu'au, prolongation, "
             "hasta, prórroga, proroga, uitstel, до, 延期",
    "days": "days, day, tage, jours, días, giorni, dias, dagen, dagar, дни, дней, 天数, 日数",
    "hours": "hours, stunden, heures, horas, ore, uren, часы, 小时",
    "minutes": "minutes, minuten, minutos, minuti",
    "new": "new, final, revised, corrected, neu, neue, neuer, nouveau, nouvelle, nuevo, nueva, nuovo, nuova, novo, "
           "nova, nieuwe, новый",
    "old": "old, original, previous, current, before, alt, alte, alter, bisherige, ursprüngliche, ancien, ancienne, "
           "initiale, anterior, старый, ignore, ignored, ignorieren",
}
QUESTION_HEADING = re.compile(r"(?:q|question) ?(\d{1,2})")
PART_HEADING = re.compile(r"(?:q|answer)? ?(\d{1,2}[a-z])")
WHO = ("id", "login", "mail", "name", "first", "last")
TAKEN_FOR = {
    "id": "the id", "login": "the login", "mail": "the e-mail address", "name": "the name", "first": "the first name",
    "last": "the last name", "group": "the team", "student": "the student", "points": "points", "grade": "points",
    "add": "points to add", "deduct": "points to deduct", "total": "the new total",
    "excused": "the record of who is excused",
    "remark": "a remark", "question": "the question", "version": "the answer's version", "assignment": "the assignment",
    "due": "the new deadline", "until": "the new deadline", "days": "extra days", "hours": "extra hours",
    "minutes": "extra minutes", "time": "the submission time", "filled": "the column for the points",
    "clock": "the deadline's time of day", "most": "the maximum", "status": "the submission status", "lock": "a lock",
}
YES = ("yes", "y", "x", "true", "1", "ja", "wahr", "oui", "si", "sim")
NO = ("no", "n", "false", "0", "nein", "falsch", "non")
_FILLERS = {"to", "of", "in", "the", "s", "de", "en"}
_TOGETHER = {  # what the words of a heading mean together
    "add points": "add", "deduct points": "deduct", "points total": "total", "grade total": "total",
    "new total": "total", "new points": "total", "grade new": "total", "new note": "total", "new points total": "total",
    "due new": "until", "due until": "until", "add days": "days", "days until": "days", "add hours": "hours",
    "hours until": "hours", "add minutes": "minutes", "minutes until": "minutes",
}
_SUM = re.compile(r"(grand |class )?(totals?|totale|totaal|sum|summe|gesamt|average|mean|median|count|durchschnitt|"
                  r"mittelwert|moyenne|promedio|итого|合计|合計|points possible)( \d+)*")
# Signs that nobody sees, also as earlier versions spelled them out in the names that they stored.
_UNSEEN = re.compile("[\xad\u061c\u200b-\u200f\u202a-\u202e\u2060-\u206f\ufeff]|⟨U\\+[0-9A-F]{4}⟩")
_NUMBER = re.compile(r"[-+]? ?(\d{1,6}([.,]\d*)?|[.,]\d+)")
_EXCUSED = ("ex", "exc", "excused", "exempt", "entschuldigt", "befreit", "excuse", "dispense", "exento", "vrijgesteld")


@lru_cache(maxsize=1024)  # a name is looked up in many ways, one after another
def key(text: str) -> str:
    """A text without what differs between two programs: case, blanks, the form of accents, Brightspace's "#"."""
    return " ".join(unicodedata.normalize("NFKC", _UNSEEN.sub("", text)).split()).casefold().lstrip("#'")


def plain(text: str) -> str:
    """The words of a heading, without accents and signs."""
    letters = unicodedata.normalize("NFD", key(text[:200]))
    return " ".join(re.findall(r"[^\W_]+", "".join(one for one in letters if not unicodedata.combining(one))))


_KINDS = {plain(word): kind for kind, words in WORDS.items() for word in words.split(", ")}


def kind_of(heading: str) -> str:
    """One of WORDS, or "" if the heading is not understood."""
    if (text := plain(heading)) in _KINDS:
        return _KINDS[text]
    words = [word for word in text.split() if word not in _FILLERS]
    kinds = {_KINDS.get(word, "") for word in words}
    if "old" in kinds:
        return "old"
    if {"first", "last"} <= kinds <= {"first", "last", "name"}:
        return "name"
    kinds = kinds - {"name"} or kinds  # "student e-mail"
    return kinds.pop() if len(kinds) == 1 else _TOGETHER.get(" ".join(sorted(kinds)), "")


def kinds_in(text: str) -> set[str]:
    """What the single words of a text mean."""
    return set(map(kind_of, plain(text).split()))


def number_of(text: str) -> float | None:
    """The number in a cell, with a decimal point or comma."""
    text = re.sub("[−–]", "-", key(text))
    return float(text.replace(",", ".").replace(" ", "")) if _NUMBER.fullmatch(text) else None


def is_sum(text: str) -> bool:
    """Whether a cell says that its row is about the whole class."""
    return bool(_SUM.fullmatch(plain(text)))


def is_excused(text: str) -> bool:
    """Whether a cell says "excused" in the place of points."""
    return plain(text) in _EXCUSED


def cell_of(row: Sequence[str], at: int) -> str:
    """A cell; "" behind the end of the row."""
    return row[at] if at < len(row) else ""


def column_name(headings: Sequence[str], at: int) -> str:
    """A column as a message calls it."""
    return f'"{row_text([headings[at]])}"' if cell_of(headings, at) else f"column {at + 1}"


def row_text(row: Sequence[str]) -> str:
    """Cells as a message shows them, on one line."""
    return visible(" ".join(", ".join(filter(None, row))[:1000].split()), 80)


def how_read(name: str, headings: Sequence[str], taken: Mapping[int, str], used: Iterable[Sequence[str]],
             left_out: Mapping[int, Sequence[str]]) -> list[str]:
    """Says what each column of a table was taken for, and which filled columns and rows were not read.

    Args:
        taken: by place, one of TAKEN_FOR.
        used: the rows that were read.
        left_out: the other filled rows apart from the headings, by their place.
    """
    read = [f"{column_name(headings, at)} as {TAKEN_FOR[kind]}" for at, kind in sorted(taken.items())]
    lines = [f"{name}: read {', '.join(read)}."]
    if unread := sorted({at for row in used for at, cell in enumerate(row) if cell} - set(taken)):
        lines.append(f"{name}: columns that were not read: {some(column_name(headings, at) for at in unread)}.")
    return lines + [f"{name}: row {at + 1} was not read: {row_text(row)}"
                    for at, row in sorted(left_out.items())]
