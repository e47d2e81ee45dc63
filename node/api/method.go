package api

import (
	healthv1 "google.golang.org/grpc/health/grpc_health_v1"
	reflectionv1 "google.golang.org/grpc/reflection/grpc_reflection_v1"

	"github.com/custodyledger/custodyledger/node/api/access"
	custodyv1 "github.com/custodyledger/custodyledger/proto/custody/v1"
)

// method says how one method is served.
type method struct {
	// shows is what it tells its caller, who must be allowed to ask about that.
	shows access.Subject
	// write: it may record something.
	write bool
	// stores: it changes a mailbox, which a read-only key may not.
	stores bool
	// fetches: a node that has left the ledger still serves it from its mailbox.
	fetches bool
	// long: it holds a place among the long reads until it ends.
	long bool
	// followers: it is for the node's read-only followers alone.
	followers bool
	// pass: and for those of other nodes that show a pass.
	pass bool
	// anyRules: its answer means the same under every rules version.
	anyRules bool
}

// methods is every method that is served, by its full name. What stands not
// here is refused, also if it was registered.
var methods = map[string]method{
	custodyv1.LedgerService_Append_FullMethodName:       {shows: access.Public, write: true},
	custodyv1.LedgerService_AppendGroup_FullMethodName:  {shows: access.Public, write: true},
	custodyv1.LedgerService_AppendStream_FullMethodName: {shows: access.Public, write: true},
	custodyv1.LedgerService_GetReceipt_FullMethodName:   {shows: access.Public},
	custodyv1.LedgerService_GetItem_FullMethodName:      {shows: access.Items},
	custodyv1.LedgerService_ItemHistory_FullMethodName:  {shows: access.Items},
	custodyv1.LedgerService_ListItems_FullMethodName:    {shows: access.Items},
	custodyv1.LedgerService_ListChanged_FullMethodName:  {shows: access.Items},
	custodyv1.LedgerService_FindClaim_FullMethodName:    {shows: access.Parties},
	custodyv1.LedgerService_GetParty_FullMethodName:     {shows: access.Self},
	custodyv1.LedgerService_GetBundle_FullMethodName:    {shows: access.Items, long: true},
	custodyv1.LedgerService_GetAbsence_FullMethodName:   {shows: access.Self},
	custodyv1.LedgerService_Watch_FullMethodName:        {shows: access.Items, long: true},
	custodyv1.LedgerService_GetStatus_FullMethodName:    {shows: access.Public, anyRules: true},

	custodyv1.AuditService_GetTreeHead_FullMethodName:         {shows: access.Public},
	custodyv1.AuditService_GetCheckpoint_FullMethodName:       {shows: access.Public},
	custodyv1.AuditService_GetPolicy_FullMethodName:           {shows: access.Public},
	custodyv1.AuditService_GetPolicyProof_FullMethodName:      {shows: access.Public, long: true},
	custodyv1.AuditService_Entries_FullMethodName:             {shows: access.Items, long: true},
	custodyv1.AuditService_GetInclusionProof_FullMethodName:   {shows: access.Public},
	custodyv1.AuditService_GetConsistencyProof_FullMethodName: {shows: access.Public},
	custodyv1.AuditService_ReportLoss_FullMethodName:          {shows: access.Public, anyRules: true},

	custodyv1.IssuerService_ListCopies_FullMethodName: {shows: access.Self, long: true},

	// Registered only with Config.Governor.
	custodyv1.GovernanceService_GetProgress_FullMethodName:      {shows: access.Public, anyRules: true},
	custodyv1.GovernanceService_SubmitResolution_FullMethodName: {shows: access.Public, write: true},

	// Registered only with Config.Advisories.
	custodyv1.AdvisoryService_GetAdvisories_FullMethodName:       {shows: access.Items, long: true},
	custodyv1.SummaryService_GetSummaries_FullMethodName:         {shows: access.Items, long: true},
	custodyv1.SummaryService_GetEndorsement_FullMethodName:       {shows: access.Items, long: true},
	custodyv1.SummaryService_ListChangedSummaries_FullMethodName: {shows: access.Items, long: true},
	custodyv1.AdvisoryService_ListAdvisories_FullMethodName:      {shows: access.Items, long: true},
	custodyv1.AdvisoryService_Trace_FullMethodName:               {shows: access.Items, long: true},

	custodyv1.OfficeService_ListParties_FullMethodName: {shows: access.Cases},
	custodyv1.OfficeService_ListCases_FullMethodName:   {shows: access.Cases},

	// Registered only with Config.Joining.
	custodyv1.JoinService_GetInvitation_FullMethodName:    {shows: access.Public},
	custodyv1.JoinService_BindInvitation_FullMethodName:   {shows: access.Public},
	custodyv1.JoinService_UseInvitation_FullMethodName:    {shows: access.Public},
	custodyv1.JoinService_Invite_FullMethodName:           {shows: access.Requests},
	custodyv1.JoinService_ListInvitations_FullMethodName:  {shows: access.Requests},
	custodyv1.JoinService_SettleInvitation_FullMethodName: {shows: access.Requests},

	// Registered only with Config.Operations.
	custodyv1.OperationsService_GetOperations_FullMethodName:      {shows: access.Requests},
	custodyv1.OperationsService_ListReads_FullMethodName:          {shows: access.Requests},
	custodyv1.OperationsService_ListMemberActivity_FullMethodName: {shows: access.Requests},
	custodyv1.OperationsService_NameMember_FullMethodName:         {shows: access.Requests},
	custodyv1.OperationsService_SendInvitation_FullMethodName:     {shows: access.Requests},

	// Registered only with Config.StopWaiting. It refuses every caller but the operator.
	custodyv1.StartService_StopWaiting_FullMethodName: {shows: access.Public, anyRules: true},

	// Registered only with Config.Mail.
	custodyv1.MailService_GetNoticeAddress_FullMethodName:  {shows: access.Mail},
	custodyv1.MailService_SetNoticeAddress_FullMethodName:  {shows: access.Mail, stores: true},
	custodyv1.MailService_PublishMailKey_FullMethodName:    {shows: access.Mail},
	custodyv1.MailService_GetMailKeys_FullMethodName:       {shows: access.Mail},
	custodyv1.MailService_GetMailSigner_FullMethodName:     {shows: access.Mail},
	custodyv1.MailService_PutMail_FullMethodName:           {shows: access.Mail, stores: true},
	custodyv1.MailService_ListMail_FullMethodName:          {shows: access.Mail, fetches: true},
	custodyv1.MailService_ReadMail_FullMethodName:          {shows: access.Mail, fetches: true},
	custodyv1.MailService_ConfirmMail_FullMethodName:       {shows: access.Mail, stores: true},
	custodyv1.MailService_GetMailStatus_FullMethodName:     {shows: access.Mail},
	custodyv1.MailService_PostDraft_FullMethodName:         {shows: access.Mail, stores: true},
	custodyv1.MailService_ListDrafts_FullMethodName:        {shows: access.Mail},
	custodyv1.MailService_DeleteBookObjects_FullMethodName: {shows: access.Mail, stores: true},

	// Registered only with Config.IsFollower.
	custodyv1.FollowerService_Fetch_FullMethodName:         {shows: access.Log, followers: true},
	custodyv1.FollowerService_GetStatements_FullMethodName: {shows: access.Log, followers: true, pass: true},

	// Registered only with both.
	custodyv1.AdvisoryFollowerService_GatherAdvisories_FullMethodName: {shows: access.Log, followers: true, long: true},
	custodyv1.SummaryFollowerService_GatherEndorsement_FullMethodName: {shows: access.Log, followers: true, long: true},
	custodyv1.SummaryFollowerService_GatherSummaries_FullMethodName:   {shows: access.Log, followers: true, long: true},

	healthv1.Health_Check_FullMethodName: {shows: access.Public, anyRules: true},
	healthv1.Health_List_FullMethodName:  {shows: access.Public, anyRules: true},
	healthv1.Health_Watch_FullMethodName: {shows: access.Public, long: true, anyRules: true},

	// Registered only with Config.Reflection.
	reflectionv1.ServerReflection_ServerReflectionInfo_FullMethodName: {shows: access.Public, long: true, anyRules: true},
	"/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo":  {shows: access.Public, long: true, anyRules: true},
}
