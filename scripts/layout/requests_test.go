package layout

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A front end describes a request as typed data, and package shop/request plans and records it. The table in
// cmd/custody/requests_test.go shows that the front ends agree on the result.

// ownSteps are the only methods for planning and recording that front ends call themselves, each with the files and
// folders that may. Nil stands for all front ends.
var ownSteps = map[string][]string{
	// These requests are a preview and the commit of that preview, with no step between them that could differ.
	"Till.PlanOrders": nil, "Till.CommitOrders": nil,
	"Undo.Plan": nil, "Undo.Commit": nil,
	"Supplier.PlanTypedAnswer": nil, "Supplier.PlanReturned": nil, "Supplier.PlanStanding": nil, "Supplier.PlanFindings": nil,
	"Supplier.CommitAnswer": nil,
	// These only write an e-mail. The shop app also offers such e-mails unasked.
	"Relay.PlanReply": nil, "Supplier.PlanInquiry": {"web/shop/relay.go"},
	// Signing another party's draft yields its finished event.
	"Drafts.Countersign": {"cli/trade/countersign.go"}, "Drafts.SignPosted": {"cli/trade/countersignposted.go"},
}

// plansOfAssociations are the folders that pass plans to package office, which records an association's decisions.
var plansOfAssociations = []string{"web/association", "cli/admin/suspend.go"}

var (
	stepName = regexp.MustCompile(`^(Plan|Commit)([A-Z]|$)|^(Execute|KeepOpenNews)$`)
	planType = regexp.MustCompile(`\b(planning\.(Plan|Batch)|shipping\.ShipmentPlan)\b`)
)

// stepsIn returns the places at which a package plans or records a request, although it may not.
func (c *typedClient) stepsIn(p typedPackage) (found []string) {
	for _, file := range p.files {
		name := c.fileSet.Position(file.Pos()).Filename
		isAllowed := func(paths []string) bool {
			return slices.ContainsFunc(paths, func(path string) bool { return below(name, path) })
		}
		for node := range ast.Preorder(file) {
			selector, ok := node.(*ast.SelectorExpr)
			if !ok || !isStep(p.info.Uses[selector.Sel]) || isAllowed(plansOfAssociations) {
				continue
			}
			chain := strings.Split(types.ExprString(selector), ".")
			step := strings.Join(chain[len(chain)-2:], ".")
			if paths, isOwn := ownSteps[step]; !isOwn || paths != nil && !isAllowed(paths) {
				found = append(found, c.place(selector)+": "+step)
			}
		}
	}
	return found
}

// isStep reports whether an object is a function of the core or a feature that makes a plan or records one.
func isStep(object types.Object) bool {
	function, ok := object.(*types.Func)
	if !ok || function.Pkg() == nil {
		return false
	}
	folder := strings.TrimPrefix(function.Pkg().Path(), module+"/"+clientRoot)
	if isService := below(folder, "shop") || below(folder, "core"); !isService || folder == "shop/request" {
		return false
	}
	signature := function.Signature()
	// A function that takes a batch, such as shipping.PlanOf, only looks at it.
	if strings.Contains(signature.Params().String(), "planning.Batch") {
		return false
	}
	return stepName.MatchString(function.Name()) || planType.MatchString(signature.Results().String())
}

func TestFrontEndsNeitherPlanNorRecord(t *testing.T) {
	client := loadClient(t)
	for _, p := range client.packages {
		folder := strings.TrimPrefix(p.Path(), module+"/"+clientRoot)
		if below(folder, "cli") || below(folder, "web") {
			for _, place := range client.stepsIn(p) {
				t.Errorf("%s is for package shop/request; give that package a typed request", place)
			}
		}
	}

	// The check itself must find a plan, a batch and a commit, and let an exception pass.
	for step, want := range map[string]int{
		"s.Workshop.PlanReweigh": 1, "s.Execute": 1, "s.Intake.CommitImport": 1, "s.Drafts.Countersign": 1, "s.Till.PlanOrders": 0, "s.Item": 0,
	} {
		source := fmt.Sprintf("package sample\nimport %q\nvar s *shop.Service\nvar _ = %s", module+"/"+clientRoot+"shop", step)
		sample := client.check(t, []*ast.File{parseInto(t, client.fileSet, "web/sample/sample.go", source)})
		if found := client.stepsIn(sample); len(found) != want {
			t.Errorf("%s: the check finds %q, want %d", step, found, want)
		}
	}
}
