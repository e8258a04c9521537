// SPDX-License-Identifier: BSD-2-Clause
// Filters the steps, and unfolds what a link points to or what is printed. A report is complete
// without this script. The build embeds this file in the programs.
(() => {
  'use strict';
  const all = (selector) => Array.from(document.querySelectorAll(selector));

  function setUpFilter(input) {
    const kind = document.getElementById('kind');
    const status = document.getElementById('found');
    const items = all('.steps>li, tbody tr, [data-find]');
    const groups = all('.phase, .chart');
    const visibleItem = '.steps>li:not([hidden]), tr:not([hidden])>td, [data-find]:not([hidden])';
    let texts = null;
    let timer;

    function filter() {
      const words = input.value.toLowerCase().split(/\s+/).filter(Boolean);
      const isActive = words.length > 0 || kind.value !== '';
      let steps = 0;
      let others = 0;
      texts = texts || items.map((item) => item.textContent.toLowerCase());
      items.forEach((item, i) => {
        const hasKind = kind.value === '' || item.dataset.k === kind.value;
        item.hidden = !(hasKind && words.every((word) => texts[i].includes(word)));
        if (item.hidden) return;
        if (item.dataset.k) steps++;
        else others++;
      });
      for (const group of groups) group.hidden = isActive && !group.querySelector(visibleItem);
      if (isActive) {
        for (const fold of all('details.more')) fold.open = fold.open || !fold.hidden;
      }
      const noun = steps === 1 ? 'step' : 'steps';
      status.textContent = isActive ? `${steps} ${noun}, ${others} other lines` : '';
    }

    // A large report is filtered only when typing pauses.
    function filterSoon() {
      clearTimeout(timer);
      timer = setTimeout(filter, items.length > 2000 ? 200 : 0);
    }

    document.querySelector('.search').hidden = false;
    input.addEventListener('input', filterSoon);
    kind.addEventListener('change', filterSoon);
    document.addEventListener('keydown', (event) => {
      const hasModifier = event.ctrlKey || event.metaKey || event.altKey;
      if (event.key === '/' && event.target !== input && !hasModifier) {
        event.preventDefault();
        input.focus();
        input.select();
      } else if (event.key === 'Escape' && event.target === input) {
        input.value = '';
        kind.value = '';
        filter();
      }
    });
  }

  function setUpUnfold(button) {
    let isOpen = false;
    button.addEventListener('click', () => {
      isOpen = !isOpen;
      for (const fold of all('details')) fold.open = isOpen;
      button.textContent = isOpen ? 'Fold all' : 'Unfold all';
    });
  }

  function showLinkTarget() {
    const id = decodeURIComponent(location.hash.slice(1));
    const target = id && document.getElementById(id);
    if (!target) return;
    for (let element = target; element; element = element.parentElement) {
      if (element.tagName === 'DETAILS') element.open = true;
    }
    if (target.dataset.k) target.querySelector('details').open = true;
    target.scrollIntoView();
  }

  function setUpPrinting() {
    let folded = [];
    addEventListener('beforeprint', () => {
      folded = all('details:not([open])');
      for (const fold of folded) fold.open = true;
    });
    addEventListener('afterprint', () => {
      for (const fold of folded) fold.open = false;
    });
  }

  // Only a plan with several steps has the filter.
  const input = document.getElementById('find');
  if (input) {
    setUpFilter(input);
    setUpUnfold(document.getElementById('unfold'));
  }
  addEventListener('hashchange', showLinkTarget);
  showLinkTarget();
  setUpPrinting();
})();
