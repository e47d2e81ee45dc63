package api

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"

	"github.com/danielgtaylor/huma/v2"

	"github.com/custodyledger/custodyledger/cmd/custody/internal/core/business"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/origin"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/registry"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/request"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/shop/workshop"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/money"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/parse"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/typedgoods"
	"github.com/custodyledger/custodyledger/cmd/custody/internal/value/words"
	"github.com/custodyledger/custodyledger/ledger"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// Goods describes loose goods, a piece, or a part of one. What it leaves out is not claimed.
type Goods struct {
	Form       string `json:"form,omitempty" enum:"single,counted-parcel,bulk,part,piece"`
	Metal      string `json:"metal,omitempty" maxLength:"60" pattern:"^[^=]*$" example:"gold 18K" doc:"With its fineness, as stamped."`
	Material   string `json:"material,omitempty" maxLength:"60" example:"diamond" doc:"Such as diamond, gem or pearl."`
	Species    string `json:"species,omitempty" maxLength:"60" example:"ruby"`
	Nature     string `json:"nature,omitempty" maxLength:"60" example:"natural" doc:"Such as natural, lab-grown or imitation."`
	Stage      string `json:"stage,omitempty" enum:"rough,polished"`
	Mass       string `json:"mass,omitempty" maxLength:"60" example:"1.02ct" doc:"Of all of it, in ct, g, dwt, ozt or kg."`
	Basis      string `json:"basis,omitempty" enum:"weighed,calculated,stated" doc:"How the mass was found. Default: stated; of what a transformation makes, weighed."`
	Count      uint32 `json:"count,omitempty"`
	Equal      bool   `json:"equal,omitempty" doc:"Each piece weighs the same."`
	Shape      string `json:"shape,omitempty" maxLength:"60"`
	Color      string `json:"color,omitempty" maxLength:"60"`
	Clarity    string `json:"clarity,omitempty" maxLength:"60"`
	Cut        string `json:"cut,omitempty" maxLength:"60"`
	Treatments string `json:"treatments,omitempty" maxLength:"60" example:"H+O@2020" doc:"AGTA codes, with the year of their list."`
	Report     string `json:"report,omitempty" maxLength:"100" example:"GIA:2141438171"`
	Serial     string `json:"serial,omitempty" maxLength:"100" doc:"MAKER:NUMBER of a bar."`
	HSCode     string `json:"hs_code,omitempty" maxLength:"20"`
	Origin     string `json:"origin,omitempty" maxLength:"300" example:"BW/CA" doc:"Every possible mining country; or recycled, lab-grown, farmed in JP, grown in IN. Default: unknown."`
	Mine       string `json:"mine,omitempty" maxLength:"200"`
	Producer   string `json:"producer,omitempty" maxLength:"200"`
	Refiner    string `json:"refiner,omitempty" maxLength:"200"`
	RefinerID  string `json:"refiner_id,omitempty" maxLength:"20" doc:"The RMI id."`
	Line       uint32 `json:"line,omitempty" doc:"Of a piece that is taken apart: the line of its bill that this was."`
}

// line returns the goods as typedgoods.ParseGoods reads them. No value can become a further word.
func (g Goods) line() string {
	line := g.Metal
	add := func(key, value, space string) {
		if value = strings.Join(strings.Fields(value), space); value != "" && value != "0" {
			line += " " + key + "=" + value
		}
	}
	for _, field := range [][2]string{
		{"form", g.Form}, {"material", g.Material}, {"species", g.Species}, {"nature", g.Nature}, {"stage", g.Stage}, {"basis", g.Basis},
		{"shape", g.Shape}, {"colour", g.Color}, {"clarity", g.Clarity}, {"cut", g.Cut}, {"report", g.Report}, {"serial", g.Serial},
		{"origin", g.Origin}, {"mine", g.Mine}, {"producer", g.Producer}, {"refiner", g.Refiner}, {"refiner-id", g.RefinerID},
		{"count", fmt.Sprint(g.Count)}, {"line", fmt.Sprint(g.Line)},
	} {
		add(field[0], field[1], "_")
	}
	add("mass", g.Mass, "")
	add("treatments", g.Treatments, "")
	add("hs", g.HSCode, "")
	if g.Equal {
		line += " equal=yes"
	}
	return strings.TrimSpace(line)
}

// statedLine is line for goods that nobody is said to have weighed.
func (g Goods) statedLine() string {
	if g.Basis == "" && g.Mass != "" {
		g.Basis = "stated"
	}
	return g.line()
}

type (
	acquisition  string
	documentKind string
)

// Schema implements huma.SchemaProvider.
func (acquisition) Schema(huma.Registry) *huma.Schema {
	return oneOf(words.All[custodyv1.Acquisition]())
}

// Schema implements huma.SchemaProvider.
func (documentKind) Schema(huma.Registry) *huma.Schema {
	return oneOf(words.All[custodyv1.DocumentKind]())
}

func oneOf(choices []string) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Enum: mapped(choices, func(choice string) any { return choice })}
}

// Label is what only the business's book knows of goods.
type Label struct {
	Stock string `json:"stock,omitempty" maxLength:"200"`
	Name  string `json:"name,omitempty" maxLength:"1000" example:"Solitaire ring"`
	Price string `json:"price,omitempty" maxLength:"60" example:"4500 USD" doc:"The asking price. Needs the scope prices."`
}

func (c *call) label(p *parser, l Label) business.Label {
	if l.Price != "" {
		p.err = cmp.Or(p.err, c.need(Prices, "a price"))
	}
	return business.Label{Stock: l.Stock, Name: l.Name, Price: parsed(p, "price", l.Price, money.Parse)}
}

// RegisterRequest registers goods that the business holds and owns.
type RegisterRequest struct {
	Envelope
	Label
	Goods           Goods       `json:"goods"`
	Parts           []Goods     `json:"parts,omitempty" maxItems:"1000" doc:"Of a piece: its metals and stones."`
	PartsIncomplete bool        `json:"parts_incomplete,omitempty" doc:"The piece may have parts that are not listed."`
	Acquired        acquisition `json:"acquired" doc:"How the goods came to the business."`
	ProcessedIn     string      `json:"processed_in,omitempty" maxLength:"60" doc:"The country where it was cut or made."`
	ExportedFrom    string      `json:"exported_from,omitempty" maxLength:"60"`
	Delivery        bool        `json:"delivery,omitempty" doc:"The goods are a further delivery of their stock number."`
	Supplier        string      `json:"supplier,omitempty" maxLength:"200" doc:"Needs the scope prices, like invoice and cost."`
	Invoice         string      `json:"invoice,omitempty" maxLength:"200"`
	Cost            string      `json:"cost,omitempty" maxLength:"60"`
}

func (g Goods) quantity() registry.Quantity { return registry.Quantity{Form: g.Form, Count: g.Count} }

// lines returns the goods and their parts as registry.ParseRegistration reads them.
func (in RegisterRequest) lines() (goods string, bill []string, _ error) {
	lot := in.Goods.quantity()
	if !lot.IsLot() {
		return in.Goods.statedLine(), mapped(in.Parts, Goods.statedLine), nil
	}
	for i, part := range in.Parts {
		completed, err := registry.CompleteLotPart(lot, part.quantity(), part.Metal != "")
		if err != nil {
			return "", nil, fmt.Errorf("part %d: %w", i+1, err)
		}
		part.Form = completed.Form
		part.Count = completed.Count
		bill = append(bill, part.statedLine())
	}
	in.Goods.Equal = false // the line of a lot implies it
	return in.Goods.statedLine(), bill, nil
}

func registerItem(c *call, in RegisterRequest) (Result, error) {
	goods, bill, err := in.lines()
	if err != nil {
		return Result{}, invalid("parts", err)
	}
	fields := typedgoods.Fields{
		"is": goods, "acquired": string(in.Acquired), "processed-in": in.ProcessedIn, "exported-from": in.ExportedFrom,
		"bill-incomplete": fmt.Sprint(in.PartsIncomplete),
	}
	if fields["is"] == "" {
		return Result{}, invalid("goods", errors.New("say what the goods are, such as the form piece"))
	}
	r, err := registry.ParseRegistration(fields, bill...)
	p := parser{invalid(fieldOf(err), err)}
	if in.Supplier+in.Invoice+in.Cost != "" {
		p.err = cmp.Or(p.err, c.need(Prices, "a purchase"))
	}
	r.Label, r.Delivery, r.Discreet = c.label(&p, in.Label), in.Delivery, c.account.Discreet
	r.Purchase = registry.Purchase{Supplier: in.Supplier, Invoice: in.Invoice, Cost: parsed(&p, "cost", in.Cost, money.Parse)}
	if p.err != nil {
		return Result{}, p.err
	}
	return c.perform(func() (request.Request, error) { return request.Of(r), nil })
}

// Input is goods that go into a transformation.
type Input struct {
	Item string `json:"item" maxLength:"200" doc:"An id or a stock number."`
	Part string `json:"part,omitempty" maxLength:"60" example:"0.24ct/12" doc:"If not all goes in: a count, a mass, or both."`
}

// TransformRequest says what became of goods. Its label is that of the only output.
type TransformRequest struct {
	Envelope
	Label
	Process    string   `json:"process" enum:"cut,split,merge,melt,refine,treat,assemble,disassemble,rework"`
	Inputs     []Input  `json:"inputs" minItems:"1" maxItems:"1000" doc:"For rework, the piece comes first."`
	Additions  []Goods  `json:"additions,omitempty" maxItems:"1000" doc:"What went in and has no item."`
	Outputs    []Goods  `json:"outputs,omitempty" maxItems:"1000" doc:"An assembly needs none, nor does a split that takes a part."`
	Remove     []string `json:"remove,omitempty" maxItems:"1000" doc:"Rework: the items that are taken out."`
	Treatments string   `json:"treatments,omitempty" maxLength:"60" example:"H@2020"`
	Country    string   `json:"country,omitempty" maxLength:"60" doc:"Where it was done."`
}

func transform(c *call, in TransformRequest) (Result, error) {
	var p parser
	t := workshop.Transformation{
		Process: parsed(&p, "process", in.Process, words.Parse[custodyv1.Process]), Country: in.Country, Label: c.label(&p, in.Label),
		Out: mapped(in.Outputs, Goods.line), Add: mapped(in.Additions, Goods.statedLine),
		Treatments: in.Treatments, Take: map[ledger.ItemID]*custodyv1.Portion{},
	}
	parts := mapped(in.Inputs, func(i Input) *custodyv1.Portion { return parsed(&p, "inputs", i.Part, workshop.ParseTake) })
	if err := t.Check(); err != nil || p.err != nil {
		return Result{}, cmp.Or(p.err, invalid(fieldOf(err), err))
	}
	return c.perform(func() (_ request.Request, err error) {
		if t.Items, err = c.items(mapped(in.Inputs, func(i Input) string { return i.Item })); err != nil {
			return request.Request{}, err
		}
		for i, part := range parts {
			if part != nil {
				t.Take[t.Items[i]] = part
			}
		}
		if t.Remove, err = c.items(in.Remove); err != nil {
			return request.Request{}, err
		}
		return request.Of(t), nil
	})
}

// DocumentRequest records that a document about an item exists. The ledger gets its hash, and the book the file.
type DocumentRequest struct {
	Envelope
	Item       string       `json:"item" maxLength:"200"`
	Line       uint32       `json:"line,omitempty" doc:"Of the piece's bill, if it is about that alone."`
	Kind       documentKind `json:"kind"`
	File       Attachment   `json:"file"`
	Claims     []string     `json:"claims" minItems:"1" maxItems:"20" doc:"What it shows, such as origin or identity."`
	Issuer     string       `json:"issuer,omitempty" maxLength:"200"`
	Own        bool         `json:"own,omitempty" doc:"The business issued it."`
	Number     string       `json:"number,omitempty" maxLength:"200"`
	Country    string       `json:"country,omitempty" maxLength:"60" doc:"Of the authority that issued it."`
	Issued     string       `json:"issued,omitempty" format:"date"`
	Expires    string       `json:"expires,omitempty" format:"date"`
	Countries  string       `json:"countries,omitempty" maxLength:"300" example:"BW/ZA" doc:"Every mining country that it names."`
	OriginKind string       `json:"origin_kind,omitempty" maxLength:"60" example:"recycled" doc:"If not mined."`
	Producer   string       `json:"producer,omitempty" maxLength:"200"`
	Refiner    string       `json:"refiner,omitempty" maxLength:"200"`
	Treatments string       `json:"treatments,omitempty" maxLength:"60"`
}

func fileDocument(c *call, in DocumentRequest) (Result, error) {
	var p parser
	sum := sha256.Sum256(in.File.Content)
	d := origin.Document{
		Kind: parsed(&p, "kind", string(in.Kind), words.Parse[custodyv1.DocumentKind]), SHA256: sum[:], File: new(in.File.file()), Claims: in.Claims,
		Own: in.Own, Issuer: in.Issuer, Number: in.Number, Country: in.Country, Line: in.Line,
		IssuedMs: parsed(&p, "issued", in.Issued, parse.DayStart), ExpiresMs: parsed(&p, "expires", in.Expires, parse.DayEnd),
		Countries: in.Countries, Producer: in.Producer, Refiner: in.Refiner,
		OriginKind: parsed(&p, "origin_kind", in.OriginKind, words.Parse[custodyv1.OriginKind]),
		Treatments: parsed(&p, "treatments", in.Treatments, typedgoods.Treatments),
	}
	if _, err := d.ParseClaims(); err != nil || p.err != nil {
		return Result{}, cmp.Or(p.err, invalid("claims", err))
	}
	return c.performOn(request.Of(d), in.Item)
}
