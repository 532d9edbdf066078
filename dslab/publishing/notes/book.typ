// The look of the book. book.py appends the calls; `b` is a Block of manuscript.py.
#let accent = rgb("#0b4f7c")
#let grey = luma(90)
#let hair = 0.4pt + luma(175)
#let mark(name) = [#metadata(none)#label(name)]
#let page-at(place) = link(place, str(counter(page).at(place).first()))
#let page-of(name) = context page-at(locate(label(name)))
#let indexed(how, term, body) = [#box[#metadata((how, term))<indexed>]#sym.wj#body]
#let spoken(words, formula) = math.equation(formula.body, block: formula.block, alt: words)
#let horizontalrule = line(length: 100%, stroke: hair)
// Titles and terms come as plain strings.
#let curly(words) = words.replace("'", "’").replace(regex("\"(.*?)\""), it => "“" + it.captures.first() + "”")
#let named(it) = if it.numbering == none { it.body } else [#(it.numbering)()#h(0.7em)#it.body]

#let running-head() = context {
  let upto(level) = query(heading.where(level: level)).filter(it => it.location().page() <= here().page())
  let chapter = upto(1).at(-1, default: none)
  if chapter == none or chapter.location().page() == here().page() { return }
  let parts = upto(2).filter(it => it.location().page() >= chapter.location().page())
  set text(9pt, fill: grey)
  block(width: 100%, stroke: (bottom: hair), inset: (bottom: 5pt))[
    #smallcaps(named(chapter)) #h(1fr) #if parts != () { emph(named(parts.last())) }
  ]
}

#let book(title, lecturer, body) = {
  set document(title: title, author: lecturer, date: none)
  set text(10.5pt, font: ("Libertinus Serif", "New Computer Modern Math", "DejaVu Sans"), lang: "en")
  set page(paper: "a4", margin: (x: 2.5cm, top: 2.7cm, bottom: 2.4cm))
  page({
    show regex("\S{22,}"): it => it.text.clusters().map(box).join()
    v(1fr)
    text(if title.len() > 60 { 26pt } else { 36pt }, weight: "bold", fill: accent, title)
    block(above: 24pt, below: 20pt, line(length: 100%, stroke: 1.5pt + accent))
    text(17pt)[Lecture notes, with problems and solutions]
    block(above: 2.4cm, text(19pt, lecturer))
    v(2fr)
  })
  set page(numbering: "1", header: running-head())
  set par(justify: true, leading: 0.6em, spacing: 0.95em)
  set list(spacing: 0.75em)
  set enum(spacing: 0.75em)
  set table(stroke: (_, y) => (bottom: if y == 0 { 0.7pt } else { hair }), inset: (x: 6pt, y: 4.5pt))
  show table: set align(left)
  show table: set par(justify: false)
  show table: set text(10pt)
  show table.cell: set align(left)
  show table.cell.where(y: 0): strong
  set table.cell(breakable: false)
  show figure: it => layout(size => block(width: 100%, breakable: measure(it.body, width: size.width).height > 8cm, it.body))
  show math.equation.where(block: true): it => layout(size => {
    let factor = calc.min(1, size.width / measure(it).width)
    align(center, scale(factor * 100%, reflow: true, box(width: measure(it).width, it)))
  })
  show math.equation.where(block: false): it => context if measure(it).width < 6cm { box(it) } else { it }
  show link: it => if type(it.dest) == str [#it#footnote(text(hyphenate: false, it.dest))] else { it }
  show raw.where(block: true): it => block(breakable: it.lines.len() > 25, it)
  show footnote.entry: set par(justify: false)
  show heading: set text(fill: accent)
  show heading: set par(justify: false)
  show heading.where(level: 1): it => block(inset: (top: 1.2cm), below: 0.9cm, text(27pt, named(it)))
  show heading.where(level: 2): it => block(above: 1.2cm, below: 0.5cm, sticky: true,
    text(18pt, hyphenate: false, grid(columns: 2, gutter: 0.7em, (it.numbering)(), it.body)))
  show heading.where(level: 3): set text(12pt)
  show heading.where(level: 3): set block(above: 1.4em, below: 0.75em)
  show outline.entry.where(level: 1): set block(above: 1em)
  show outline.entry.where(level: 1): set text(weight: "bold")
  v(1fr)
  heading(level: 3, outlined: false)[How to read these notes]
  [Each part begins with a story and explains a mechanism. Then it states a model and numbered assumptions, argues from
    them, and shows what happens when one is dropped: the _first false line_ is the first step or claim that fails in
    that run. Facts of the model (M1), an algorithm's rules (R1), other assumptions (A1) and guarantees (G1) are numbered within
    their part. The number of a theorem or lemma begins with that of its part. The labs, exercises and workshops that
    the text mentions are in the course notebooks. Problems and readings that are marked _expected_ belong to the
    course's hours, and the others are for further practice.]
  page({
    set par(leading: 0.5em)
    text(10pt, outline(depth: 2))
  })
  body
}

#let chapter(number, title, opening) = {
  pagebreak(weak: true)
  heading(numbering: if number != none { (..) => number }, curly(title))
  if opening != [] { block(below: 1.4em, emph(opening)) }
}
// A part can be handed out alone.
#let part(number, title, first) = {
  if not first { pagebreak(weak: true) }
  [#heading(level: 2, numbering: (..) => number, curly(title))#label(number)]
}

#let drawn(b, ..size) = image(bytes(b.svg), format: "svg", alt: b.alt, ..size)
#let caption(b) = align(left, par(justify: false, text(9.5pt)[#text(fill: accent)[*#b.label.*] #b.text]))
#let panel(body, ..look) = block(width: 100%, inset: 9pt, breakable: false, above: 1.1em, below: 1.1em, ..look, body)
#let need-room(height) = block(height: height, breakable: false, below: 0pt) + v(-height)
#let item(b, width, sign) = block(breakable: false, above: 0.8em, grid(columns: (width, 1fr), mark(b.anchor) + sign, b.text))

// A proof begins only where its first drawing has room too.
#let proof(b) = if b.inner == () { b.text } else {
  let figures = b.inner.map(one => block(width: 7cm, breakable: false, below: 1.5em, drawn(one, width: 100%) + caption(one)))
  place.flush()
  context {
    need-room(measure(figures.first()).height)
    set par(justify: false)
    block(above: 0pt, grid(columns: (1fr, 7cm), gutter: 0.4cm, b.text, figures.join()))
  }
}

#let output(b) = context {
  let size = measure(drawn(b))
  let width = calc.min(16cm, size.width * 0.95, 16cm * (size.width / size.height))
  block(width: 100%, breakable: false, align(center, drawn(b, width: width)) + caption(b))
}

// The lines of a box in groups. An event and its rules are one group, and so are a table and its lead.
#let handlers(lines) = {
  let groups = ()
  for line in lines {
    if groups == () or (line.label == "" and groups.last().last().kind != "lead") { groups.push(()) }
    groups.last().push(line)
  }
  groups
}

// A page may end between two handlers of a long box, or between two rules of a long handler, but never inside a rule.
#let algorithm(b) = {
  set text(10pt)
  set par(justify: false, leading: 0.5em, spacing: 0.85em)
  show figure: it => it.body  // a long table may break too
  let long = 5cm
  let height(lines) = measure(lines, width: 16cm - 18pt).height
  let rule(line) = block(above: 0.55em, breakable: false,
    grid(columns: (2.6em, 1fr), mark(line.anchor) + text(fill: accent, strong(line.label)), line.text))
  let body = for group in handlers(b.inner) {
    let lines = for line in group {
      if line.label == "" { block(width: 100%, sticky: line != group.last(), line.text) } else { rule(line) }
    }
    context block(breakable: height(lines) > long, width: 100%, lines)
  }
  let head = context {
    text(12pt, fill: accent, strong(b.title))
    if here().page() > locate(label(b.anchor)).page() { text(fill: grey)[ (continued)] }
  }
  v(1.1em, weak: true)
  context need-room(calc.min(long, height(body)) + 1.5cm)  // with the title and the frame
  panel(stroke: 0.8pt + accent, breakable: true, above: 0pt,
    grid(columns: 1fr, row-gutter: 0.85em, grid.header(head), mark(b.anchor) + body))
}

#let looks = (
  text: b => b.text,
  lead: b => block(sticky: true, b.text),
  heading: b => {
    if b.anchor.contains("read") { place.flush() }  // no figure floats past the reading list
    heading(level: 3, b.title)
  },
  divider: b => block(width: 100%, above: 2em, sticky: true, stroke: (bottom: 0.7pt + accent), inset: (bottom: 6pt),
    text(14pt, fill: accent, style: "italic", b.title)),
  question: b => panel(stroke: (left: 1.5pt + luma(170)), inset: (left: 9pt, y: 3pt))[
    *Question.* #b.text #parbreak() *Answer.* #b.more
  ],
  summary: b => panel(stroke: hair)[#text(fill: accent)[*#b.title.*] #b.text],
  definition: b => {
    show emph: set text(weight: "semibold")
    item(b, 1em)[•]
  },
  assumption: b => item(b, 2.2em, strong(b.label)),
  claim: b => panel(fill: rgb("#edf4f9"), stroke: (left: 2.5pt + accent))[
    #mark(b.anchor)#text(fill: accent, strong(b.title)) #h(1fr) #text(9.5pt, fill: grey, b.label)

    #b.text
  ],
  proof: proof,
  algorithm: algorithm,
  output: output,
  run: b => place.flush() + block(width: 100%, breakable: false, above: 1.2em, below: 1.2em, context {
    let size = measure(drawn(b))
    align(center, drawn(b, width: calc.min(15cm, 21cm * (size.width / size.height)))) + caption(b)
  }),
  drawing: b => place.flush() + block(breakable: false, above: 1.2em, below: 1.2em,
    grid(columns: (7.6cm, 1fr), gutter: 0.7cm, inset: (left: 0.3cm), align: horizon, drawn(b, width: 100%), caption(b))),
  still: b => place(auto, float: true, output(b)),  // at the foot of the next page, it would stand among the problems
  dropped: b => figure(table(columns: (auto, 1fr, auto), table.header[without][what happens][first false line],
    ..b.inner.map(row => (row.title, row.text, row.more)).flatten())),
  problem: b => block(width: 100%, breakable: false, below: 1.2em)[
    #mark(b.anchor)#b.text
    #if b.more != [] [#box()#h(1fr)#sym.wj#box(inset: (left: 1em), text(9.5pt, fill: grey)[_Solution on page #page-of(b.anchor + "-solution")_])]
  ],
)

#let solutions(parts) = if parts != () {
  chapter(none, "Solutions")[A bold number in brackets gives the marks for that step.]
  set text(10pt)
  for (number, title, problems) in parts {
    show heading.where(level: 2): it => block(above: 1.5em, sticky: true, text(12pt, named(it)))
    heading(level: 2, outlined: false, numbering: (..) => number, curly(title))
    for b in problems {
      block(sticky: true, above: 1.2em)[#mark(b.anchor + "-solution")*Problem #b.label* (page #page-of(b.anchor))]
      b.more
    }
  }
}

#let back(title, opening, count, body) = page(columns: count, {
  place(top, float: true, scope: "parent", heading(title) + emph(opening))
  set text(9.5pt)
  set par(justify: false, hanging-indent: 1em, leading: 0.5em, spacing: 0.6em)
  body
})

#let glossary(entries) = back([Glossary], [Each definition holds in the model of its part.], 2, for b in entries {
  par(spacing: 0.85em)[*#b.title*#h(0.6em)#b.text #text(fill: grey)[(#b.label,~p.~#page-of(b.anchor))]]
})

#let index(terms) = back([Index], [Bold page numbers point to the definition or claim.], 3, context {
  let pages = terms.map(_ => (:))
  for it in query(<indexed>) {
    let (how, term) = it.value
    let key = str(it.location().page())
    if how == "defines" or key not in pages.at(term) {
      pages.at(term).insert(key, if how == "defines" { strong(page-at(it.location())) } else { page-at(it.location()) })
    }
  }
  let letter = none
  for (term, found) in terms.zip(pages).filter(it => it.last().len() > 0).sorted(key: it => lower(it.first())) {
    if upper(term.first()) != letter {
      letter = upper(term.first())
      block(sticky: true, above: 1.2em, text(11pt, fill: accent, strong(letter)))
    }
    par[#curly(term), #found.values().join[, ]]
  }
})
