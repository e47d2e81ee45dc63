package main

import (
	"maps"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// internalTypes returns the messages and enums that only internal services use.
func internalTypes(
	files []protoreflect.FileDescriptor, audiences []audience, services map[string]protoreflect.ServiceDescriptor,
) map[protoreflect.Descriptor]bool {
	internal, public := map[protoreflect.Descriptor]bool{}, map[protoreflect.Descriptor]bool{}
	for _, a := range audiences {
		used := public
		if a.isInternal {
			used = internal
		}
		for _, name := range a.services {
			for method := range each(services[name].Methods()) {
				addUsed(used, method.Input())
				addUsed(used, method.Output())
			}
		}
	}
	// Some messages, such as an Event, travel only as bytes.
	for _, file := range files {
		for _, d := range topTypes(file) {
			if !internal[d] {
				addUsed(public, d)
			}
		}
	}
	maps.DeleteFunc(internal, func(d protoreflect.Descriptor, _ bool) bool { return public[d] })
	return internal
}

// addUsed adds a type to a set, with the types of its fields.
func addUsed(used map[protoreflect.Descriptor]bool, d protoreflect.Descriptor) {
	if d == nil || used[d] {
		return
	}
	used[d] = true
	if message, ok := d.(protoreflect.MessageDescriptor); ok {
		for field := range each(message.Fields()) {
			addUsed(used, field.Message())
			addUsed(used, field.Enum())
		}
	}
}

// topTypes returns the messages and enums of a file that are not nested.
func topTypes(file protoreflect.FileDescriptor) (all []protoreflect.Descriptor) {
	for message := range each(file.Messages()) {
		all = append(all, message)
	}
	for enum := range each(file.Enums()) {
		all = append(all, enum)
	}
	return all
}
