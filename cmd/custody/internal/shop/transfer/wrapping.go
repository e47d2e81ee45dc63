package transfer

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/files/wholezip"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/local/book"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/paper/declaration"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin/inquiry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
)

// Limits of what is unpacked from one file.
const (
	unpackedFilesMax = 1_000
	unpackedBytesMax = 64 << 20
	unpackedDepthMax = 3
)

// unpacker opens ZIP files of attachments, such as "Download all" saves, and the e-mails inside them.
type unpacker struct {
	parts    []parse.MailPart
	messages []*parse.Message
	damage   error // the first reason why parts is incomplete

	filesCount int
	bytesCount int
}

func (u *unpacker) addMail(mail *parse.Mail, depth int) {
	u.noteDamage(mail.Damage)
	u.messages = append(u.messages, mail.Messages...)
	for _, part := range mail.Parts {
		u.add(part, depth)
	}
}

// add adds a file, or else its members if the file is a ZIP of attachments.
func (u *unpacker) add(part parse.MailPart, depth int) {
	members := zippedAttachments(part.Content)
	if members == nil || depth >= unpackedDepthMax {
		u.parts = append(u.parts, part)
		return
	}
	for _, member := range members {
		content, err := u.read(member)
		if err != nil {
			u.noteDamage(err)
			continue
		}
		if mail := parse.ReadMail(content); mail != nil {
			u.addMail(mail, depth+1)
			continue
		}
		u.add(parse.MailPart{Name: baseName(member), Content: content, Message: part.Message}, depth+1)
	}
}

func (u *unpacker) read(member *zip.File) ([]byte, error) {
	const encryptedFlag = 1
	if member.Flags&encryptedFlag != 0 {
		return nil, fmt.Errorf("%.80q is protected by a password", member.Name)
	}
	// Package zip never returns more than a member's stated size.
	u.filesCount++
	if u.filesCount > unpackedFilesMax || member.UncompressedSize64 > uint64(unpackedBytesMax-u.bytesCount) {
		return nil, fmt.Errorf("it unpacks to more than %d files or %d MiB", unpackedFilesMax, unpackedBytesMax>>20)
	}
	u.bytesCount += int(member.UncompressedSize64)

	r, err := member.Open()
	if err != nil {
		return nil, fmt.Errorf("%.80q cannot be unpacked", member.Name)
	}
	defer r.Close()
	content, err := io.ReadAll(r)
	if err != nil {
		return nil, fmt.Errorf("%.80q is damaged", member.Name)
	}
	return content, nil
}

func (u *unpacker) noteDamage(err error) {
	if u.damage == nil {
		u.damage = err
	}
}

// zippedAttachments returns the files in a ZIP of attachments. It returns nil for any other content, which includes the
// ZIP files that are one document: a workbook, a proof, a reply, or the folder of one declaration.
func zippedAttachments(content []byte) []*zip.File {
	if !bytes.HasPrefix(content, []byte("PK")) {
		return nil
	}
	archive, err := wholezip.Open(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		return nil // ReadDeclaration reports the damage.
	}
	var files []*zip.File
	var proofsCount, othersCount int
	for _, member := range archive.File {
		name := baseName(member)
		switch {
		case slices.Contains([]string{"[Content_Types].xml", "mimetype", manifestFile, inquiry.ReplyNote}, name):
			return nil
		case member.FileInfo().IsDir(), strings.HasPrefix(name, "."): // macOS adds a hidden file beside each file.
			continue
		case name == declaration.ArchiveFile:
			proofsCount++
		case name != declaration.WorkbookFile && mayHoldAnswer(name):
			othersCount++
		}
		files = append(files, member)
	}
	if proofsCount == 1 && othersCount == 0 {
		return nil
	}
	return files
}

func mayHoldAnswer(name string) bool {
	return slices.Contains([]string{".zip", ".xlsx", ".csv", ".eml", ".mbox", ".msg", ".dat"}, strings.ToLower(path.Ext(name)))
}

// baseName also accepts the backslashes that some Windows programs write.
func baseName(member *zip.File) string { return path.Base(strings.ReplaceAll(member.Name, `\`, "/")) }

// What Outlook's own formats start with, and the start of a stream's name in a .msg file, in UTF-16.
const (
	tnefSignature         = "\x78\x9f\x3e\x22"
	compoundFileSignature = "\xd0\xcf\x11\xe0"
	messageStreamPrefix   = "_\x00_\x00s\x00u\x00b\x00s\x00t\x00g\x00"
)

// checkNotOutlook returns an error for a winmail.dat or .msg file, whose attachments this program cannot read.
func checkNotOutlook(f book.File) error {
	name := book.BaseNamed(f).Name
	switch {
	case bytes.HasPrefix(f.Data, []byte(tnefSignature)):
		return fault.New(OutlookFile, "", "Outlook has packed the attachments into %.100q, which this program cannot open; "+
			"open the e-mail in Outlook and save them, or ask the sender to send them again in a plain-text e-mail", name)
	case bytes.HasPrefix(f.Data, []byte(compoundFileSignature)) && bytes.Contains(f.Data, []byte(messageStreamPrefix)):
		return fault.New(OutlookFile, "", "%.100q is an Outlook message (.msg), which this program cannot open; "+
			"open the message in Outlook, save its attachments, and import those", name)
	}
	return nil
}
