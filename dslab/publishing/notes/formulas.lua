-- A pandoc filter that wraps each formula in `spoken` of book.typ, with the words that a screen reader says for it.
-- The metadata `node` and `speech` are the paths of Node.js and of the Speech Rule Engine.

-- Turns a JSON list of MathML into a JSON list of words. MathSpeak names every sign, whereas ClearSpeak drops ceilings.
local SPEAK = [[
const engine = require(process.argv[1]);
engine.setupEngine({ locale: "en", domain: "mathspeak" }).then(engine.engineReady).then(() => {
  const formulas = JSON.parse(require("fs").readFileSync(0, "utf8"));
  console.log(JSON.stringify(formulas.map(engine.toSpeech)));
});
]]

local function mathml_of(formula)
  local html = pandoc.write(pandoc.Pandoc(pandoc.Plain(formula)), "html", { html_math_method = "mathml" })
  return html:match("<math.*</math>") or "<math/>" -- pandoc itself reports a formula that it can't read
end

function Pandoc(document)
  local formulas, positions = pandoc.List(), {}
  document:walk({ Math = function(formula)
    if not positions[formula.text] then
      formulas:insert(mathml_of(formula))
      positions[formula.text] = #formulas
    end
  end })
  local reply = pandoc.pipe(document.meta.node, { "-e", SPEAK, document.meta.speech }, pandoc.json.encode(formulas))
  local words = pandoc.json.decode(reply)
  return document:walk({ Math = function(formula)
    local call = "#spoken(" .. pandoc.json.encode(words[positions[formula.text]]) .. ")["
    return { pandoc.RawInline("typst", call), formula, pandoc.RawInline("typst", "];") }
  end })
end
