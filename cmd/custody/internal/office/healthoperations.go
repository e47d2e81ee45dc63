package office

import "context"

// Operations returns nil: no node reports its backups, public site and e-mail.
func (s *Service) Operations(context.Context) any { return nil }

func operationChecks(any) []HealthCheck {
	const why = "Your own node does not tell."
	return []HealthCheck{{"Backups", HealthUnknown, why}, {"Public links", HealthUnknown, why}, {"E-mail", HealthUnknown, why}}
}
