// Gives each cell of a wide table its column's heading, which manual.css shows on phones.
for (const table of document.querySelectorAll("main table:has(th:nth-child(3))")) {
  table.classList.add("wide");
  for (const cell of table.querySelectorAll("td")) {
    const label = table.rows[0].cells[cell.cellIndex].textContent;
    if (label) cell.dataset.label = label;
  }
}
