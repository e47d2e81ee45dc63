package transfer

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
)

// Enclosure is one thing to import from a file. Exactly one of Declaration, Returned and Err is set.
type Enclosure struct {
	Name        string           // of the attachment, or else of the file
	Declaration *Declaration     // or a reply
	Returned    *origin.Returned // a filled-in request, or a customer's
	Err         error            // why it cannot be read

	message *parse.Message // nil unless it is from an e-mail or a ZIP of attachments
}

// Contents is what a file has of declarations, replies and requests. An e-mail, a mailbox or a ZIP of attachments
// may have several.
type Contents struct {
	// Enclosures is empty for any other file, such as a stock list. Import them in their order, each by itself, and go
	// on after a failure: one supplier's bad file must not hold up another's news.
	Enclosures []Enclosure
	// LeftOut has the names of the other attachments, which the user must be told of.
	LeftOut []string
}

// ReadContents reads a file to import. It needs neither book nor node. encoding is that of tables that are not
// Unicode, and may be empty.
func ReadContents(f book.File, encoding string) Contents {
	var unpacked unpacker
	if mail := parse.ReadMail(f.Data); mail != nil {
		unpacked.addMail(mail, 0)
	} else if zippedAttachments(f.Data) != nil {
		unpacked.add(parse.MailPart{Content: f.Data, Message: &parse.Message{Content: f.Data}}, 0)
	} else {
		return contentsOfFile(f, encoding)
	}
	r := &mailReader{file: f, encoding: encoding, leftOutOf: map[*parse.Message][]string{}}
	r.readParts(unpacked.parts)
	r.addTables(r.otherMessages(unpacked.messages))
	if r.Enclosures == nil && unpacked.damage == nil {
		for _, part := range unpacked.parts {
			if err := checkNotOutlook(r.fileOf(part)); err != nil {
				return Contents{Enclosures: []Enclosure{{Name: r.fileOf(part).Name, Err: err}}}
			}
		}
		return contentsOfFile(f, encoding) // The reader of requests says what the e-mail lacks.
	}
	// A later answer replaces an earlier one, and some mailboxes have the newest message first.
	if !slices.ContainsFunc(r.Enclosures, func(e Enclosure) bool { return e.message.Sent.IsZero() }) {
		slices.SortStableFunc(r.Enclosures, func(a, b Enclosure) int { return a.message.Sent.Compare(b.message.Sent) })
	}
	if unpacked.damage != nil {
		err := fault.New(CutShort, "",
			"a part of the file cannot be read (%w); save the file again, or import each attachment by itself", unpacked.damage)
		r.Enclosures = append(r.Enclosures, Enclosure{Name: book.BaseNamed(f).Name, Err: err})
	}
	return r.Contents
}

func contentsOfFile(f book.File, encoding string) Contents {
	e := Enclosure{Name: book.BaseNamed(f).Name, Err: checkNotOutlook(f)}
	if e.Err != nil {
		return Contents{Enclosures: []Enclosure{e}}
	}
	e.Declaration, e.Err = ReadDeclaration(f)
	if e.Declaration == nil && e.Err == nil {
		e.Returned, e.Err = origin.ReadReturned(f, encoding)
		if e.Returned == nil && e.Err == nil {
			return Contents{}
		}
	}
	return Contents{Enclosures: []Enclosure{e}}
}

// Incomplete returns the error for a file of which some enclosures failed, given their titles.
func (c Contents) Incomplete(failed []string) error {
	others := "the others are done, and importing the file again repeats nothing"
	if len(failed) == len(c.Enclosures) {
		others = "the file has no others"
	}
	return fault.New(NotAllImported, "", "not imported, or not in full: %s; %s", strings.Join(failed, ", "), others)
}

// Title names the enclosure with the given index: `answer 2 of 3 ("reply.zip")`.
func (c Contents) Title(index int) string {
	return fmt.Sprintf("answer %d of %d (%.100q)", index+1, len(c.Enclosures), c.Enclosures[index].Name)
}

// Notices returns a sentence for each attachment that is left out, and for each table that is not Unicode.
func (c Contents) Notices() (notices []string) {
	for _, e := range c.Enclosures {
		if e.Returned != nil && e.Returned.EncodingNote != "" {
			notices = append(notices, fmt.Sprintf("The file %.100q was %s.", e.Name, e.Returned.EncodingNote))
		}
	}
	for _, name := range c.LeftOut {
		notices = append(notices, fmt.Sprintf("The attachment %.100q was not imported. If it has news on origins, import it by itself, or type that answer in.", name))
	}
	return notices
}

// mailReader sorts the parts of an e-mail or mailbox.
type mailReader struct {
	Contents
	file      book.File
	encoding  string
	tables    []attachedTable
	leftOutOf map[*parse.Message][]string // LeftOut, by message
}

// attachedTable is a part with the table of a request.
type attachedTable struct {
	inquiry.Table
	part parse.MailPart
}

// request returns the id of the request that the table is from, or "" if no row has its reference.
func (t attachedTable) request() string { return requestOf(t.Rows) }

func requestOf(rows []inquiry.Answered) string {
	for _, row := range rows {
		if row.Reference.Request != "" {
			return row.Reference.Request
		}
	}
	return ""
}

func (t attachedTable) isBlank() bool { return len(t.Filled()) == 0 }

// readParts adds the declarations and the parts that cannot be read, and collects the tables.
func (r *mailReader) readParts(parts []parse.MailPart) {
	seen := map[[sha256.Size]byte]bool{}
	for _, part := range parts {
		sum := sha256.Sum256(part.Content)
		if seen[sum] { // A forwarded message repeats the attachments of the original.
			continue
		}
		seen[sum] = true
		file := r.fileOf(part)
		d, err := ReadDeclaration(file)
		if errors.Is(err, errLacksProof) { // It comes beside its proof, or beside a reply.
			r.leaveOut(part)
			continue
		}
		if d != nil || err != nil {
			r.Enclosures = append(r.Enclosures, Enclosure{Name: file.Name, Declaration: d, Err: err, message: part.Message})
			continue
		}
		table, err := inquiry.ReadTable(part.Content, r.encoding)
		if errors.Is(err, inquiry.ErrNotAnswer) {
			r.leaveOut(part)
			continue
		}
		if err != nil {
			r.Enclosures = append(r.Enclosures, Enclosure{Name: file.Name, Err: fault.New(fault.Invalid, "", "%s: %w", file.Name, err), message: part.Message})
			continue
		}
		r.tables = append(r.tables, attachedTable{table, part})
	}
}

func (r *mailReader) fileOf(part parse.MailPart) book.File {
	return book.File{Name: cmp.Or(part.Name, "attachment"), Data: part.Content}
}

func (r *mailReader) leaveOut(part parse.MailPart) {
	if part.Name != "" { // The text of a message has no name.
		r.LeftOut = append(r.LeftOut, part.Name)
		r.leftOutOf[part.Message] = append(r.leftOutOf[part.Message], part.Name)
	}
}

// otherMessages quotes the messages that have neither a table nor a declaration, such as one that forwards an answer.
// Any of them may be about any answer in the file.
func (r *mailReader) otherMessages(messages []*parse.Message) (unread []string) {
	hasEnclosure := map[*parse.Message]bool{}
	for _, table := range r.tables {
		hasEnclosure[table.part.Message] = true
	}
	for _, e := range r.Enclosures {
		hasEnclosure[e.message] = true
	}
	for _, message := range messages {
		if !hasEnclosure[message] {
			text := words.OneLine(strings.Join(slices.Concat(message.Texts, r.leftOutOf[message]), " "))
			unread = append(unread, fmt.Sprintf("another e-mail in the file says %q", text))
		}
	}
	return unread
}

// addTables adds an enclosure for each answer. The tables that one message has of one request are one answer, because
// a row in one table may be an exception to a row in another.
func (r *mailReader) addTables(otherMessages []string) {
	var answers [][]attachedTable
	for _, table := range r.tablesToImport() {
		at := slices.IndexFunc(answers, func(answer []attachedTable) bool {
			return answer[0].part.Message == table.part.Message && answer[0].request() == table.request()
		})
		if at < 0 {
			answers = append(answers, []attachedTable{table})
		} else {
			answers[at] = append(answers[at], table)
		}
	}
	isOnlyAnswer := len(answers) == 1 && r.Enclosures == nil && len(r.file.Data) <= book.FileBytesMax
	for _, answer := range answers {
		// The book keeps the file as evidence. A file with other suppliers' answers could not be shown to anybody.
		first := answer[0].part
		evidence := r.fileOf(first)
		if isOnlyAnswer {
			evidence = r.file
		} else if len(answer) > 1 {
			evidence = book.File{Name: "answer.eml", Data: first.Message.Content}
			if zippedAttachments(evidence.Data) != nil {
				evidence.Name = "answer.zip"
			}
		}
		whole := inquiry.Table{Unread: slices.Clone(otherMessages)}
		whole.AddMessage(first.Message, r.leftOutOf[first.Message])
		for _, table := range answer {
			whole.Rows = append(whole.Rows, table.Rows...)
			whole.Damaged = append(whole.Damaged, table.Damaged...)
			whole.Notes = append(whole.Notes, table.Notes...)
			whole.Unread = append(whole.Unread, table.Unread...)
			if isFromEMail := table.part.Message.Texts != nil; isFromEMail { // in a folder or a ZIP, the user sees the name
				whole.Unread = append(whole.Unread, fmt.Sprintf("the attachment has the name %.200q", table.part.Name))
			}
			whole.Addressees = append(whole.Addressees, table.Addressees...)
			whole.Askers = append(whole.Askers, table.Askers...)
			whole.EncodingNote = cmp.Or(whole.EncodingNote, table.EncodingNote)
		}
		returned, err := origin.NewReturned(whole, evidence)
		r.Enclosures = append(r.Enclosures, Enclosure{Name: r.fileOf(first).Name, Returned: returned, Err: err, message: first.Message})
	}
}

// tablesToImport leaves out the workbook that a reply has in its archive too, and blank requests beside answers.
func (r *mailReader) tablesToImport() (tables []attachedTable) {
	answered := map[string]bool{} // by request
	var replies []*Declaration
	for _, e := range r.Enclosures {
		if e.Declaration != nil && e.Declaration.rows != nil {
			replies = append(replies, e.Declaration)
			answered[requestOf(e.Declaration.rows)] = true
		}
	}
	for _, table := range r.tables {
		if !table.isBlank() {
			answered[table.request()] = true
		}
	}
	for _, table := range r.tables {
		filled := table.Filled()
		isCopy := slices.ContainsFunc(replies, func(reply *Declaration) bool { return slices.Equal(reply.rows, filled) })
		isOfReply := slices.ContainsFunc(filled, func(row inquiry.Answered) bool { return row.State != "" })
		hasArchive := slices.ContainsFunc(r.Enclosures, func(e Enclosure) bool { return e.message == table.part.Message })
		isQuestion := table.isBlank() && answered[table.request()]
		switch {
		case isCopy, isQuestion:
		case isOfReply && hasArchive, table.isBlank() && len(answered) > 0:
			r.leaveOut(table.part)
		default:
			tables = append(tables, table)
		}
	}
	return tables
}
