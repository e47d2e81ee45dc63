package api

import (
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync"

	"github.com/danielgtaylor/huma/v2"
	"github.com/danielgtaylor/huma/v2/adapters/humago"
)

// route is what the guard and the OpenAPI file know of an operation.
type route struct {
	id, path, summary string
	lane              laneKind
	scopes            []Scope
}

func (s *server) addRoutes(api huma.API) {
	read, write := []Scope{Read}, []Scope{Write}
	readPrices, writePrices := []Scope{Read, Prices}, []Scope{Write, Prices}

	get(s, api, route{"listItems", "/items", "List the stock", reads, read}, listItems)
	get(s, api, route{"getItem", "/items/{id}", "Read an item with its materials, origins and concerns", reads, read}, getItem)
	get(s, api, route{"getItemValues", "/items/{id}/values", "Read the values that a correction can change", reports, read}, getValues)
	get(s, api, route{"listProposals", "/proposals", "List the corrections that were proposed to or by the business", reports, read}, listProposals)
	get(s, api, route{"listOrigins", "/origins", "List what a web shop may say of each product", reports, read}, listOrigins)
	get(s, api, route{"listGaps", "/gaps", "List the materials of unknown origin", reports, read}, listGaps)
	get(s, api, route{"listShipments", "/shipments", "List invoices, memos and returns, the latest first", reads, read}, listShipments)
	get(s, api, route{"getShipment", "/shipments/{id}", "Read a shipment", reads, read}, getShipment)
	get(s, api, route{"listSales", "/sales", "List the sales to customers and businesses, the latest first", reports, readPrices}, listSales)
	get(s, api, route{"listEvents", "/events", "Wait for what concerns the business", polls, read}, listEvents)
	get(s, api, route{"listCustomerRequests", "/customer-requests", "List the customers that wait for a reply", reports, readPrices}, listCustomers)
	getFile(s, api, route{"getDeclarationFile", "/declarations/{id}/{file}", "Fetch a file of a declaration", reads, read})
	getFile(s, api, route{"getSupplierRequestFile", "/supplier-requests/{id}/{file}", "Fetch a file of a request", reads, readPrices})
	getFile(s, api, route{"getReplyFile", "/replies/{id}/{file}", "Fetch a file of a reply", reads, readPrices})

	post(s, api, route{"registerItem", "/items", "Register goods", writes, write}, registerItem)
	post(s, api, route{"importList", "/imports", "Register a stock list", jobs, writePrices}, once(importList))
	post(s, api, route{"correct", "/corrections", "Fix a mistake in the record of an item", jobs, write}, correct)
	post(s, api, route{"undoCorrection", "/corrections/undo", "Take back the last correction of an item", jobs, write}, once(undoCorrection))
	post(s, api, route{"decideProposal", "/proposals/decisions", "Adopt, decline or withdraw a proposal", jobs, write}, decideProposal)
	post(s, api, route{"transform", "/transformations", "Cut, split, merge, melt, assemble or rework goods", writes, write}, transform)
	post(s, api, route{"fileDocument", "/documents", "Record a document about an item", jobs, write}, fileDocument)
	post(s, api, route{"recordAnswer", "/answers", "Record what a supplier says of origins", jobs, writePrices}, once(recordAnswer))
	post(s, api, route{"adoptAnswers", "/answers/adoptions", "Amend records to what their supplier says", jobs, writePrices}, adoptAnswers)
	post(s, api, route{"sendShipment", "/shipments", "Send an invoice, memo or return to a business", writes, writePrices}, sendShipment)
	post(s, api, route{"answerShipment", "/shipments/{id}/answer", "Accept or decline a shipment", writes, write}, answerShipment)
	post(s, api, route{"withdrawShipment", "/shipments/{id}/withdrawal", "Take back the lines that have no answer yet", writes, write}, withdrawShipment)
	post(s, api, route{"sell", "/sales", "Sell to a private customer", writes, writePrices}, sell)
	post(s, api, route{"takeBack", "/returns", "Take back what a customer bought", writes, writePrices}, takeBack)
	post(s, api, route{"declare", "/declarations", "Declare the origin of goods", jobs, write}, once(declare))
	post(s, api, route{"askSupplier", "/supplier-requests", "Ask a supplier for the unknown origins", jobs, writePrices}, once(askSupplier))
	post(s, api, route{"openCustomerRequest", "/customer-requests", "Take in a customer's request", jobs, writePrices}, once(openRequest))
	post(s, api, route{"matchSales", "/customer-requests/matches", "Say which sales a customer means", jobs, writePrices}, once(matchSales))
	post(s, api, route{"reply", "/replies", "Tell a customer the origin of what it bought", jobs, writePrices}, once(reply))
}

const description = `The API of one business, served by its own computer. docs/developer/api.md is the manual.
Fields, codes and operations may be added to version 1; ignore those that you do not know.`

// configureHuma sets what huma has only as package variables.
var configureHuma = sync.OnceFunc(func() {
	huma.DefaultArrayNullable = false
	huma.NewError = newRequestProblem
})

func (s *server) newAPI(mux *http.ServeMux) huma.API {
	configureHuma()
	config := huma.DefaultConfig("custody", "1")
	config.Info.Description = description
	config.Servers = []*huma.Server{{URL: "/", Description: "The address that custody serve prints, by default http://" + DefaultAddress}}
	config.OpenAPIPath, config.DocsPath, config.SchemasPath, config.CreateHooks = "", "", "", nil // its page loads outside scripts
	config.Formats = map[string]huma.Format{"application/json": strictJSON, "json": strictJSON}
	config.RejectUnknownQueryParameters = true
	config.Components.SecuritySchemes = map[string]*huma.SecurityScheme{"token": {Type: "http", Scheme: "bearer"}}
	api := humago.New(mux, config)
	s.addRoutes(api)
	openResponses(api.OpenAPI())
	return api
}

// openResponses lets the schemas that no request uses gain fields.
func openResponses(spec *huma.OpenAPI) {
	var requested []*huma.Schema
	var visit func(*huma.Schema)
	visit = func(s *huma.Schema) {
		if s != nil && s.Ref != "" {
			s = spec.Components.Schemas.SchemaFromRef(s.Ref)
		}
		if s == nil {
			return
		}
		requested = append(requested, s)
		visit(s.Items)
		for _, property := range s.Properties {
			visit(property)
		}
	}
	for _, path := range spec.Paths {
		if path.Post != nil {
			visit(path.Post.RequestBody.Content["application/json"].Schema)
		}
	}
	for _, s := range spec.Components.Schemas.Map() {
		if !slices.Contains(requested, s) {
			s.AdditionalProperties = nil
		}
	}
}

// OpenAPI returns the description of the API, as it is served and checked in.
func OpenAPI() []byte {
	spec, _ := json.MarshalIndent(new(server).newAPI(http.NewServeMux()).OpenAPI(), "", " ") // a test compares it with the file
	return append(spec, '\n')
}

func (s *server) handler() http.Handler {
	mux, spec := http.NewServeMux(), sync.OnceValue(OpenAPI)
	paths := s.newAPI(mux).OpenAPI().Paths
	mux.HandleFunc("GET /v1/openapi.json", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/openapi+json")
		w.Write(spec())
	})
	for path, item := range paths {
		mux.HandleFunc(path, func(w http.ResponseWriter, r *http.Request) {
			for method, op := range map[string]*huma.Operation{http.MethodGet: item.Get, http.MethodPost: item.Post} {
				if op != nil {
					w.Header().Add("Allow", method)
				}
			}
			refuse(w, r, newProblem(http.StatusMethodNotAllowed, NoSuchRoute, "this path takes another method"))
		})
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		refuse(w, r, newProblem(http.StatusNotFound, NoSuchRoute, "no such path; /v1/openapi.json lists them"))
	})
	return s.refuseBrowsers(mux)
}

func (s *server) operation(method string, r route) huma.Operation {
	scopes := mapped(r.scopes, func(s Scope) string { return string(s) })
	op := huma.Operation{
		OperationID: r.id, Method: method, Path: "/v1" + r.path, Summary: r.summary,
		Security:    []map[string][]string{{"token": scopes}},
		Middlewares: huma.Middlewares{s.guard(r)},
	}
	if method == http.MethodPost {
		op.MaxBodyBytes, op.BodyReadTimeout = laneLimits[r.lane].bodyBytes, bodyTimeout
		if strings.Contains(r.path, "{id}") {
			op.Parameters = []*huma.Param{{Name: "id", In: "path", Required: true, Schema: &huma.Schema{Type: huma.TypeString}}}
		}
	}
	return op
}

type response[T any] struct{ Body T }

func get[In, Out any](s *server, api huma.API, r route, handle func(*call, *In) (Out, error)) {
	huma.Register(api, s.operation(http.MethodGet, r), func(ctx context.Context, in *In) (*response[Out], error) {
		c := callOf(ctx)
		out, err := handle(c, in)
		return &response[Out]{out}, c.problem(err)
	})
}

// mapped is never nil, so that JSON has an array.
func mapped[From, To any](all []From, convert func(From) To) []To {
	result := make([]To, len(all))
	for i, from := range all {
		result[i] = convert(from)
	}
	return result
}
