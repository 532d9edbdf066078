// Finds the places that have the words of the query. They stand in the page, since file:// allows no fetch.
const MOST = 60;
const MOST_READINGS = 4; // to which a further abbreviation is applied, since each doubles them
const WORD = /[\p{L}\p{N}]+(?:\.\d+)*(?:['’][a-z]+)?/gu;
// What a question has besides its subject.
const FILLERS = new Set(wordsOf(`a about an and are be between by can define definition difference do does example explain
  for happen how i if in is it me mean meaning need of on or please say should the to use versus vs we what when where which who why
  with work you`));
// What a word counts in each field of a place.
const WEIGHTS = { title: 4, topics: 4, where: 1.5, text: 1 };
const field = document.querySelector("input");
const read = (id) => JSON.parse(document.querySelector(id).textContent);
const places = read("#places").map((place) => {
  const fields = Object.keys(WEIGHTS).map((name) => [name, spaced(wordsOf(place[name] ?? ""))]);
  return { ...place, stems: Object.fromEntries(fields) };
});
const abbreviations = Object.entries(read("#abbreviations")).map((forms) => forms.map((form) => spaced(wordsOf(form))))
  .filter((forms) => forms.every((form) => form.trim()));

// Gives a word the same form as its plural, its possessive and its American spelling.
function stem(word) {
  const bare = word.toLowerCase().normalize("NFD").replaceAll(/\p{M}|['’].*/gu, "");
  const singular = bare.replace(/(?<=..)ies$/u, "y").replace(/(?<=ss|sh|ch|x)es?$|(?<=..[^su])s$/u, "");
  return singular.replace(/(?<=..)iz/u, "is");
}

function wordsOf(text) {
  return (text.match(WORD) ?? []).map(stem);
}

// Puts a space on both sides of each word, so that a pattern can tell a whole word from a piece.
function spaced(words) {
  return ` ${words.join(" ")} `;
}

// Returns the ways to match words, the best first: whole, at a word's start, or inside one, as in "KRaft".
function patternsOf(words) {
  const letters = [...words.join("")].map((letter) => letter.replace(".", String.raw`\.`));
  const whole = { pattern: new RegExp(` ${letters.join(" ?")}(?= )`, "gu"), worth: 1 }; // "fail-over" is "failover"
  const piece = words.join(" ").replaceAll(".", String.raw`\.`).replace(/(?<=\p{L}{4})(?:ed|ing|ion|ility|le|e|t|cy?)$/u, "");
  const start = { pattern: new RegExp(` ${piece}`, "gu"), worth: 0.5 };
  const inside = { pattern: new RegExp(piece, "gu"), worth: 0.1 };
  if (abbreviations.some(([short]) => short === spaced(words))) return [whole]; // "CA" is no start of "cache"
  return piece.length < 4 ? [whole, start] : [whole, start, inside];
}

// Returns the query as it was typed, and with each abbreviation in its other form.
function readingsOf(query) {
  const forms = new Set([spaced(wordsOf(query))]);
  for (const [short, long] of abbreviations) {
    const joined = spaced([long.replaceAll(" ", "")]); // so that "P2P" does not find every "peer"
    const known = [...forms].slice(0, MOST_READINGS);
    for (const form of known) forms.add(form.replace(short, joined)).add(form.replace(long, short));
  }
  return [...forms].filter((form) => form.trim()).map((form) => {
    const words = form.trim().split(" ");
    const subject = words.filter((word) => !FILLERS.has(word));
    const needed = subject.length > 0 ? subject : words;
    const phrase = words.slice(words.indexOf(needed[0]), words.lastIndexOf(needed.at(-1)) + 1);
    return { phrase: patternsOf(phrase), words: [...new Set(needed)].map((word) => patternsOf([word])) };
  });
}

function weigh(place, patterns) {
  let points = 0;
  for (const [name, weight] of Object.entries(WEIGHTS)) {
    const best = patterns.find(({ pattern }) => place.stems[name].search(pattern) >= 0);
    if (best) points += weight * best.worth * (1 + Math.log(place.stems[name].match(best.pattern).length) / 2);
  }
  return points;
}

// Returns the share of a reading's words that a place has, and the points that order places with equal shares.
function judge(place, reading) {
  const each = reading.words.map((patterns) => weigh(place, patterns));
  const share = each.filter(Boolean).length / each.length;
  const isTitle = place.stems.title.match(reading.phrase[0].pattern)?.[0] === place.stems.title.trimEnd();
  const average = each.reduce((sum, points) => sum + points) / each.length;
  const together = each.length > 1 ? weigh(place, reading.phrase) : average;
  return { place, reading, share: together > 0 ? 1 : share, points: average + together + (isTitle ? 100 : 0) };
}

// Returns the places with more than half of the words, the best first. A definition of two terms comes once.
function hitsOf(query) {
  const readings = readingsOf(query);
  const hits = places.flatMap((place) => readings.map((reading) => judge(place, reading)))
    .filter((hit) => hit.share > 0.5).toSorted((a, b) => b.share - a.share || b.points - a.points);
  const best = new Map();
  for (const hit of hits) {
    const key = hit.place.href + hit.place.text;
    if (!best.has(key)) best.set(key, hit);
  }
  return [...best.values()];
}

function countOf(hits) {
  const whole = hits.filter((hit) => hit.share === 1).length;
  const sentences = [`Results for “${field.value}”: ${whole || "none"}.`];
  if (whole < hits.length) sentences.push(`Results with most of these words: ${hits.length - whole}.`);
  if (hits.length > MOST) sentences.push(`Showing the top ${MOST}.`);
  return sentences.join(" ");
}

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

// Returns where the best match begins and ends in the text of a place.
function spanOf({ text, stems }, { phrase, words }) {
  const matches = [...phrase, ...words.flat()].toSorted((a, b) => b.worth - a.worth)
    .flatMap(({ pattern }) => [...stems.text.matchAll(pattern)]);
  if (matches.length === 0) return [0, 0];
  const all = [...text.matchAll(WORD)];
  const wordAt = (at) => all[stems.text.slice(0, at).split(" ").length - 2];
  const [first, last] = [wordAt(matches[0].index + 1), wordAt(matches[0].index + matches[0][0].length)];
  return [first.index, last.index + last[0].length];
}

function excerpt(place, reading) {
  const [start, end] = spanOf(place, reading);
  const before = place.text.slice(0, start).replace(/^.{20,}? (?=.{0,90}$)(?=.{60})/u, "… ");
  const after = place.text.slice(end).replace(/^(.{160}\S*) .+/u, "$1 …");
  return element("p", before, element("mark", place.text.slice(start, end)), after);
}

function search() {
  const hits = hitsOf(field.value);
  document.querySelector("#count").textContent = field.value.trim() ? countOf(hits) : "Type a term into the field above.";
  document.querySelector("#found").replaceChildren(...hits.slice(0, MOST).map(({ place, reading }) => {
    const link = Object.assign(element("a", place.title), { href: place.href });
    return element("li", link, " ", element("small", place.where), excerpt(place, reading));
  }));
}

field.value = new URLSearchParams(location.search).get("q") ?? "";
field.addEventListener("input", search);
field.addEventListener("input", () => history.replaceState(null, "", `?${new URLSearchParams({ q: field.value })}`));
window.addEventListener("pageshow", search);
field.focus();
