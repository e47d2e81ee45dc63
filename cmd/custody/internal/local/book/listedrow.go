package book

// ListedRow is a note by item and row: what an import keeps of the row, as JSON.
const ListedRow Kind = "listed"
