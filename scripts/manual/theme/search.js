/** The search dialog of the site. header.hbs has its markup. */

import { queries, rejoin } from './chinese.js';

/** @typedef {{ url: string, title: string, excerpt: string, locations: number[] }} Section */
/** @typedef {{ meta: { title: string }, sub_results: Section[] }} Page */

const MAX_PAGES = 12;
const MAX_SECTIONS_PER_PAGE = 2;

const dialog = document.querySelector('#search');
const input = dialog.querySelector('input');
const status = dialog.querySelector('[role=status]');
const list = dialog.querySelector('ol');

/** The best pages for a text. @param {string} text @returns {Promise<Page[]>} */
async function find(text) {
  const pagefind = await import('../pagefind/pagefind.js');
  for (const query of queries(text)) {
    const { results } = await pagefind.search(query);
    if (results.length > 0) return Promise.all(results.slice(0, MAX_PAGES).map((result) => result.data()));
  }
  return [];
}

/** The rows for the sections of a page that have the most matches. @param {Page} page */
function rows(page) {
  const sections = page.sub_results.toSorted((a, b) => b.locations.length - a.locations.length);

  return sections.slice(0, MAX_SECTIONS_PER_PAGE).map((section) => {
    const link = document.createElement('a');
    link.href = section.url;
    link.textContent = [...new Set([page.meta.title, section.title].map(rejoin))].join(' › ');

    // Pagefind has escaped the excerpt, and added only <mark>.
    const excerpt = document.createElement('p');
    excerpt.innerHTML = rejoin(section.excerpt);

    const row = document.createElement('li');
    row.append(link, excerpt);
    return row;
  });
}

async function update() {
  const text = input.value;
  let pages = [];
  let problem = '';
  try {
    if (text.trim()) pages = await find(text);
    if (text.trim() && pages.length === 0) problem = 'No results. 没有找到结果。';
  } catch (error) {
    console.error(error);
    problem = 'The search cannot be loaded. It needs a web server: scripts/manual.sh serve';
  }

  // The reader has typed on in the meantime.
  if (text !== input.value) return;
  status.textContent = problem;
  list.replaceChildren(...pages.flatMap(rows));
}

function open() {
  dialog.showModal();
  input.select();
}

const button = document.querySelector('#search-button').content.firstElementChild;
button.addEventListener('click', open);
document.querySelector('.left-buttons').append(button);

document.addEventListener('keydown', (event) => {
  if (event.key !== '/' || event.ctrlKey || event.metaKey || event.altKey) return;
  event.preventDefault();
  open();
});

// mdBook would turn the page at an arrow key.
dialog.addEventListener('keydown', (event) => event.stopPropagation());

input.addEventListener('input', update);
input.addEventListener('keydown', (event) => {
  if (event.key !== 'Enter' || event.isComposing) return;
  event.preventDefault();
  list.querySelector('a')?.click();
});

// A link to the current page loads no new one.
list.addEventListener('click', (event) => {
  if (event.target.closest('a')) dialog.close();
});
