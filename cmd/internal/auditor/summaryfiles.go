package auditor

import (
	"archive/zip"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/custodyledger/custodyledger/cmd/internal/exit"
	"github.com/custodyledger/custodyledger/ledger/bundle"
	"github.com/custodyledger/custodyledger/ledger/summary/signed"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// declarationArchive is the file in a declaration's folder that has the signed summaries (SPEC.md, section 23).
const declarationArchive = "proof.zip"

// givenSummary is a summary whose signatures hold, and where it is from.
type givenSummary struct {
	*signed.Summary
	path    string
	members *bundle.Report
	proof   []byte // of the members
}

// readSummaries verifies the summaries in files, declarations' archives and declarations' folders.
func readSummaries(paths []string, genesis []byte) (list []givenSummary, err error) {
	trust, err := bundle.TrustGenesis(genesis)
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		before := len(list)
		err := eachSummaryFile(path, func(file []byte) error {
			report, err := signed.Verify(file, trust)
			if errors.Is(err, signed.ErrVersion) {
				return err
			} else if err != nil {
				return &exit.Error{Code: exit.Tampered, Err: err, Hint: "No quorum of this ledger signed that file, so it is no evidence against a node."}
			}
			proof, _, err := signed.SplitFile(file)
			for _, s := range report.Summaries {
				list = append(list, givenSummary{s, path, report.Members, proof})
			}
			return err
		})
		if err != nil {
			return nil, fmt.Errorf("--summaries %s: %w", path, err)
		}
		if len(list) == before {
			return nil, fmt.Errorf("--summaries %s: it has no signed summary; give a %s file, or a declaration that has them", path, signed.Extension)
		}
	}
	return list, nil
}

func eachSummaryFile(path string, use func([]byte) error) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, declarationArchive)
	}
	archive, err := zip.OpenReader(path)
	if err != nil {
		file, err := keyfile.ReadLimited(path, signed.FileBytesMax)
		if err != nil || !signed.IsFile(file) {
			return err
		}
		return use(file)
	}
	defer archive.Close()
	for _, member := range archive.File {
		if !strings.HasSuffix(member.Name, signed.Extension) {
			continue
		}
		r, err := member.Open()
		if err != nil {
			return err
		}
		file, err := io.ReadAll(io.LimitReader(r, signed.FileBytesMax+1))
		if err = errors.Join(err, r.Close()); err == nil {
			err = use(file)
		}
		if err != nil {
			return err
		}
	}
	return nil
}
