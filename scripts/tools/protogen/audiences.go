package main

// audience is one section of the reference: the services that the same callers use.
type audience struct {
	title    string
	intro    string   // Markdown
	services []string // full names, in the order of the page
	// isInternal leaves the services out of the page, with the types that only they use.
	isInternal bool
}

// audiences orders the services on the reference page. Every service must be in this list.
var audiences = []audience{
	{
		title: "Services for dealers",
		intro: "These services are on a node's client port. Most programs need only the first one.",
		services: []string{
			"custody.v1.LedgerService",
			"custody.v1.SummaryService",
			"custody.v1.AdvisoryService",
			"custody.v1.MailService",
			"custody.v1.JoinService",
		},
	},
	{
		title: "Services for auditors, issuers and associations",
		intro: "These services are on a node's client port too.",
		services: []string{
			"custody.v1.AuditService",
			"custody.v1.IssuerService",
			"custody.v1.GovernanceService",
			"custody.v1.OfficeService",
			"custody.v1.OperationsService",
			"custody.v1.StartService",
		},
	},
	{
		isInternal: true, // only nodes and their read-only followers call them
		services: []string{
			"custody.v1.FollowerService",
			"custody.v1.SummaryFollowerService",
			"custody.v1.AdvisoryFollowerService",
			"custody.v1.PeerService",
			"custody.v1.PeerGovernanceService",
			"custody.v1.SummaryPeerService",
			"custody.v1.AdvisoryPeerService",
		},
	},
}

// mainPackage is the package whose names the page writes without a prefix.
const mainPackage = "custody.v1"

// preface follows the page's title. Its links are relative to docs/reference.
const preface = "This page is generated from the `.proto` files in `proto/`. To change the page, edit their comments and run `make generate`.\n" + `
[A client in any language](../developer/protocol.md) has a dealer's calls in the order of use. The services between nodes are left out here.
Where a comment names SPEC.md, it means the [specification](../../ledger/SPEC.md).

- Names without a prefix are in the package ` + "`custody.v1`. The path of a method is like `/custody.v1.LedgerService/Append`." + `
- To write, sign an [Event](#event) and send it to ` + "`Append`" + `. A transfer is an [Offer](#offer) by the sender and an [Accept](#accept) by the receiver.
- Ids are raw bytes. The id of an item or a party has 20 bytes, and the id of an event has 32.
- An *index* is the position of an entry, counted from 0. A *size* is a number of entries.
- A field whose name ends in ` + "`_ms`" + ` counts milliseconds. A point in time counts them since 1970.
- An error has a ` + "`google.rpc.ErrorInfo`" + ` with one of the [reasons](codes.md#reasons).`
