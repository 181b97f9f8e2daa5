// Finds sections by a pasted error message. Sphinx's own search needs every word to match, and a message has host names and times.
// Sections are ranked with BM25, over words and pairs of neighbouring words. Stemmer and stopwords are those of Sphinx.
"use strict";

(() => {
  const SHOWN = 20, EXCERPT = 300, K1 = 1.2, B = 0.4;
  const stemmer = new Stemmer(), stems = new Map();
  const stem = (word) => stems.get(word) ?? stems.set(word, stemmer.stemWord(word)).get(word);

  function terms(text) {
    // Numbers and the hosts of the examples would match by chance.
    const words = (text.toLowerCase().match(/[a-z0-9]+/g) ?? []).filter((word) => !/^[mwe]?\d{1,3}$/.test(word));
    const pairs = words.slice(1).map((word, index) => `${stem(words[index])} ${stem(word)}`);
    return [...words.filter((word) => !stopwords.has(word)).map(stem), ...pairs];
  }

  function search(query) {
    const wanted = new Set(terms(query)), sectionsWith = new Map();
    const all = INDEX.sections.map((section) => {
      const found = [section.page, section.heading, section.heading, section.heading, ...section.passages].flatMap(terms);
      const counts = new Map();
      for (const term of found) if (wanted.has(term)) counts.set(term, (counts.get(term) ?? 0) + 1);
      for (const term of counts.keys()) sectionsWith.set(term, (sectionsWith.get(term) ?? 0) + 1);
      return { ...section, counts, length: found.length };
    });
    const average = all.reduce((sum, section) => sum + section.length, 0) / all.length;
    const rarity = (term) => Math.log(1 + all.length / sectionsWith.get(term));
    const worth = (text) => [...new Set(terms(text))].reduce((sum, term) => sum + (wanted.has(term) ? rarity(term) : 0), 0);
    // A message that names its page, perhaps by an old address, leads there.
    const named = (query.match(/(docs|roles)\/[\w/-]+\.md(#[\w-]+)?/g) ?? []).map((address) => INDEX.moved[address] ?? address);
    for (const section of all) {
      const damping = K1 * (1 - B + (B * section.length) / average);
      const score = [...section.counts].reduce((sum, [term, count]) => sum + (rarity(term) * count) / (count + damping), 0);
      section.score = named.includes(section.address) ? Number.MAX_VALUE : score * section.weight;
    }
    const best = all.filter((section) => section.score).sort((a, b) => b.score - a.score).slice(0, SHOWN);
    return best.map((section) => ({ ...section, excerpt: section.passages.reduce((a, b) => (worth(b) > worth(a) ? b : a), section.passages[0] ?? "") }));
  }

  const element = (name, properties) => Object.assign(document.createElement(name), properties);
  const query = new URLSearchParams(location.search).get("q")?.trim();
  if (!query) return;
  document.querySelector("#search-form input").value = query;
  const results = search(query);
  document.getElementById("search-summary").textContent = results.length ? "The best matches come first." : "No page has any of these words.";
  for (const { url, page, heading, excerpt } of results) {
    document.getElementById("search-results").appendChild(element("li")).append(
      element("a", { href: url, textContent: heading === page ? page : `${page} › ${heading}` }),
      element("p", { textContent: excerpt.length > EXCERPT ? `${excerpt.slice(0, EXCERPT)} …` : excerpt }),
    );
  }
})();
