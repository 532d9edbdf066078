// Finds the places that have all words of the query. They stand in the page, since file:// allows no fetch.
const MOST = 60;
const field = document.querySelector("input");
const fold = (text) => text.toLowerCase().replaceAll(/[-–“”"]/gu, " ").replaceAll("’", "'");
const places = JSON.parse(document.querySelector("#places").textContent);

function element(tag, ...children) {
  const made = document.createElement(tag);
  made.append(...children);
  return made;
}

function score(place, words) {
  const [title, text, phrase] = [fold(place.title), fold(place.text), words.join(" ")];
  if (!words.every((word) => title.includes(word) || text.includes(word))) return 0;
  if (title === phrase || title === `${phrase}s`) return 100;
  return (title.includes(phrase) ? 20 : 0) + Math.min(10, text.split(phrase).length);
}

function excerpt(text, words) {
  const word = [words.join(" "), ...words].find((one) => fold(text).includes(one)) ?? "";
  const at = fold(text).indexOf(word);
  const before = text.slice(0, at).replace(/^.{20,}? (?=.{0,90}$)(?=.{60})/u, "… ");
  const after = text.slice(at + word.length).replace(/^(.{160}\S*) .+/u, "$1 …");
  return element("p", before, element("mark", text.slice(at, at + word.length)), after);
}

function search() {
  const words = fold(field.value).split(/\s+/u).filter(Boolean).map((word) => word.replace(/(?<=.{3}[^su])s$/u, ""));
  const found = places.map((place) => ({ place, points: words.length && score(place, words) }))
    .filter((one) => one.points).toSorted((a, b) => b.points - a.points);
  const count = `Places with “${field.value}”: ${found.length || "none"}.${found.length > MOST ? ` Here are the best ${MOST}.` : ""}`;
  document.querySelector("#count").textContent = words.length > 0 ? count : "Type a term into the field above.";
  document.querySelector("#found").replaceChildren(...found.slice(0, MOST).map(({ place }) => {
    const link = Object.assign(element("a", place.title), { href: place.href });
    return element("li", link, " ", element("small", place.where), excerpt(place.text, words));
  }));
}

field.value = new URLSearchParams(location.search).get("q") ?? "";
field.addEventListener("input", search);
window.addEventListener("pageshow", search);
field.focus();
