package api

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/danielgtaylor/huma/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/fault"
	"github.com/custodyledger/custodyledger/node/keyfile"
)

// Codes of warnings about papers.
const (
	PaperNote    fault.Code = "paper-note"
	GoodsOmitted fault.Code = "goods-omitted"
)

const (
	papersKept = 24 * time.Hour
	papersMax  = 1000
	// privateMark is a file in the folder of a paper that names a customer or a supplier.
	privateMark = ".private"
)

// Paper is files that the server keeps for a day.
type Paper struct {
	Outcome
	ID     string   `json:"id,omitempty"`
	Files  []string `json:"files" doc:"The path of each. A dry run has none."`
	Items  int      `json:"items" doc:"How many it is about."`
	Mailed bool     `json:"mailed,omitempty" doc:"A member got it through the ledger's mail, so there are no files."`
}

// shelf is the folder that has a folder for each paper.
type shelf string

func (c *call) keepFiles(kind string, isPrivate bool, items int, files map[string][]byte) (Paper, error) {
	return c.keepPaper(kind, isPrivate, items, slices.Sorted(maps.Keys(files)), func(w io.Writer, name string) error {
		_, err := w.Write(files[name])
		return err
	})
}

func (c *call) keepPaper(kind string, isPrivate bool, items int, names []string, write func(io.Writer, string) error) (p Paper, err error) {
	if p = (Paper{Items: items, Files: []string{}}); c.shop.DryRun {
		return p, nil
	}
	p.ID = strings.ToLower(rand.Text())
	folder := filepath.Join(string(c.papers), kind+"-"+p.ID)
	if err = os.MkdirAll(folder, 0o700); err == nil && isPrivate {
		err = keyfile.WriteNew(filepath.Join(folder, privateMark), nil, 0o600)
	}
	for i := 0; i < len(names) && err == nil; i++ {
		err = keyfile.StreamNew(filepath.Join(folder, names[i]), 0o600, func(w io.Writer) error { return write(w, names[i]) })
		p.Files = append(p.Files, "/v1/"+kind+"/"+p.ID+"/"+names[i])
	}
	if err != nil {
		return p, errors.Join(err, os.RemoveAll(folder))
	}
	return p, nil
}

// expire deletes the papers that are too old or too many.
func (p shelf) expire(now time.Time) (err error) {
	entries, _ := os.ReadDir(string(p)) // there may be none yet
	var folders []fs.FileInfo
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil {
			folders = append(folders, info)
		}
	}
	slices.SortFunc(folders, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for i, folder := range folders {
		if i >= papersMax || now.Sub(folder.ModTime()) > papersKept {
			err = errors.Join(err, os.RemoveAll(filepath.Join(string(p), folder.Name())))
		}
	}
	return err
}

type filePath struct {
	ID   string `path:"id" pattern:"^[a-z0-9]+$" maxLength:"40"`
	File string `path:"file" pattern:"^[a-z]+[.][a-z]+$" maxLength:"40"`
}

func getFile(s *server, api huma.API, r route) {
	const binary = "application/octet-stream"
	op := s.operation(http.MethodGet, r)
	op.Responses = map[string]*huma.Response{"200": {
		Description: "The file.", Content: map[string]*huma.MediaType{binary: {Schema: &huma.Schema{Type: huma.TypeString, Format: "binary"}}},
	}}
	kind := strings.Split(r.path, "/")[1]
	huma.Register(api, op, func(ctx context.Context, in *filePath) (*huma.StreamResponse, error) {
		c := callOf(ctx)
		folder := filepath.Join(string(s.papers), kind+"-"+in.ID)
		if _, err := os.Stat(filepath.Join(folder, privateMark)); !errors.Is(err, fs.ErrNotExist) && !c.token.has(Prices) {
			return nil, c.need(Prices, "a file that names a customer or a supplier")
		}
		file, err := os.Open(filepath.Join(folder, in.File))
		if errors.Is(err, fs.ErrNotExist) {
			err = newProblem(http.StatusNotFound, UnknownFile, "no such file is kept; files last a day, so make the paper again with a new Idempotency-Key")
		}
		return &huma.StreamResponse{Body: func(ctx huma.Context) {
			defer file.Close()
			ctx.SetHeader("Content-Type", binary)
			ctx.SetHeader("Content-Disposition", `attachment; filename="`+in.File+`"`)
			if _, err := io.Copy(ctx.BodyWriter(), file); err != nil {
				panic(http.ErrAbortHandler) // a short file must not look whole
			}
		}}, c.problem(err)
	})
}
